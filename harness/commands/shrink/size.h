// Compares a scenario with the run from which it came. The search may pass through larger ones,
// because they fail more often, but its result is never larger.
#pragma once

#include "harness/commands/shrink/original.h"

namespace cleave {

/// Whether the run is no longer than the shortest tests that the search proposes.
bool IsAlreadySmall(const Original& original);

/// The run's faults, as they compare with those of the scenario. Each round of a storm cuts the
/// network, so a storm that the scenario lacks counts as the rounds that it has played.
size_t FaultsOfRun(const Original& original, const Scenario& scenario);

/// A scenario is larger if it lasts longer, or has more faults or clients. Only one with fewer
/// faults may repeat them, or have a higher rate.
bool IsLarger(const Original& original, const Scenario& scenario);

/// Cuts the time, the rounds and the load down to those limits. It may still have too many faults.
Scenario Trimmed(const Original& original, Scenario scenario);

}  // namespace cleave
