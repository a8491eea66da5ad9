// Says whether a store was down for so much of a run that the run proves nothing.
#pragma once

#include <string>

#include "harness/history/history.h"

namespace cleave {

/// "the store served nothing for 76 s of 80 s", or "" if it served enough. `faults` is their number
/// in the run. docs/reference/runs.md has the rule. O(operations · log duration).
std::string HardlyServed(const History& history, size_t faults);

}  // namespace cleave
