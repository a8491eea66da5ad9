// Edits the words of `cleave test`. Options that this file does not know stay as they are.
#pragma once

#include <string>
#include <vector>

#include "harness/shrink/scenario.h"

namespace cleave {

/// The target and options of a recorded command, without those that a scenario or a suite sets,
/// and without consent.
std::vector<std::string> FixedWords(const std::vector<std::string>& command, bool with_time_limit);

/// Puts the options of `changes` in place of those with the same names. Throws UsageError for one
/// that FixedWords removes, and if a secret stays hidden.
std::vector<std::string> ChangedWords(std::vector<std::string> words,
                                      const std::vector<std::string>& changes);

/// All words of a scenario's test but its seed. Leaves out the options of faults that it lacks.
std::vector<std::string> TestWords(const std::vector<std::string>& fixed, const Scenario& scenario,
                                   const std::string& schedule_file);

}  // namespace cleave
