// Compares a scenario with the run from which it came. The search may pass through larger ones,
// because they fail more often, but its result is never larger.
#pragma once

#include "harness/shrink/original.h"

namespace cleave {

/// Whether the run is no longer than the shortest tests that the search proposes.
bool IsAlreadySmall(const Original& original);

/// A scenario is larger if it lasts longer or has more faults. A storm that it lacks counts as the
/// rounds that were played. Only a scenario with fewer faults may repeat them, or have more load.
bool IsLarger(const Original& original, const Scenario& scenario);

/// Cuts the time, the rounds and the load down to those limits. It may still have too many faults.
Scenario Trimmed(const Original& original, Scenario scenario);

}  // namespace cleave
