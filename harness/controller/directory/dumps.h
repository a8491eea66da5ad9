// What --dump may print after a crash: the same as on the directory that the program had at its
// last line, or at its next one. Those directories are the states of kills.
#pragma once

#include "harness/controller/directory/crash.h"

namespace cleave {

/// The kills whose dumps are right after this crash, that at the last line first. `twin` is a
/// recording without faults of a program that does the same in every run; or null. Only it tells
/// what a run with a failed call should have stored.
std::vector<Crash> PromisedBy(const Crash& crash, const std::shared_ptr<const Recording>& twin,
                              const Recording& first_run);

/// Quotes the first line in which the dump differs from each of the right ones.
std::string DifferenceOfDumps(const std::string& dump, const std::vector<std::string>& right);

}  // namespace cleave
