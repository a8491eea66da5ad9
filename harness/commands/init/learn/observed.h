// Completes the requests of a draft from the responses of an experiment. Invariants: it calls no
// error definite, and the interpreter of a run has tried its rules on every response that it saw.
#pragma once

#include <string>
#include <vector>

#include "harness/commands/init/draft.h"
#include "harness/commands/init/learn/evidence.h"

namespace cleave {

/// Returns what keeps the file from being complete; "" if nothing does. If two meanings cannot be
/// told apart, the draft gets an entry of "answers" that the user must fill in.
std::string FillInObserved(std::vector<ObservedCall> calls, Draft* draft);

}  // namespace cleave
