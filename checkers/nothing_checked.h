// A valid verdict must mean that something was checked. Any model allows a history without answers.
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Makes a valid verdict on the data unknown if no operation was ok, if only blind writes were, or
/// if no ok read has a result. The reason names the cause and the options that help. O(operations
/// up to the first result).
void DoubtIfNothingWasChecked(const History& history, CheckResult* result);

}  // namespace cleave
