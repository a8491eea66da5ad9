// A model that was only guessed convicts a store only if the history really has the model's shape.
// Many tests share the functions read, write and add, and mean other things by them.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Makes an invalid verdict unknown if the history looks like that of another test. The reason says
/// why, and which option settles it. O(values read); it may run one more checker.
void DoubtIfWronglyGuessed(const History& history, const CheckOptions& options,
                           CheckResult* result);

}  // namespace cleave
