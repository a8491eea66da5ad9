// What `cleave check` tells the user about the question that it answered.
#pragma once

#include <string>
#include <vector>

#include "harness/verdict/judge.h"

namespace cleave {

/// Names the model if it was guessed, and another model if that fits better. `model` is the value
/// of --model, or "".
std::vector<std::string> CheckNotes(const std::string& model, const RecordedRun& run,
                                    const Judges& judges, const Judgement& judgement);

}  // namespace cleave
