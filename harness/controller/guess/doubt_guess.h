// A model that was only guessed convicts a store only if the history really has the model's shape.
// Many tests share the functions read, write and add, and mean other things by them.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Makes an invalid verdict unknown if the history looks like that of another test. The reason says
/// why, and which option settles it. O(values read); it may run one more checker.
void DoubtIfWronglyGuessed(const History& history, const CheckOptions& options,
                           CheckResult* result);

/// Registers begin as null unless somebody says otherwise, but many stores begin them with 0, "" or
/// false. Returns why an invalid result may rest on that, with the option that settles it; or "".
/// O(values read); it runs the checker again only if a key is seen with such a value early on.
std::string DoubtOfInitialValue(const History& history, CheckOptions options,
                                const CheckResult& result);

}  // namespace cleave
