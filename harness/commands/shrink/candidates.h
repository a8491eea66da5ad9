// Proposes scenarios, the most welcome first. Some may be impossible, or equal to their source.
#pragma once

#include "harness/commands/shrink/original.h"

namespace cleave {

using Scenarios = std::vector<Scenario>;

/// A few faults from around the accused operations. These make a night's run cheap to shrink.
Scenarios Excerpts(const Original& original);
Scenarios WholeRuns(const Original& original);

/// Quick rounds for many impatient clients: as many chances for a race as fit into a short run.
Scenario Pressed(const Original& original, const Scenario& scenario);
/// Scenarios that may fail more often.
Scenarios Amplified(const Original& original, const Scenario& scenario);

Scenarios FewerFaults(const Original& original, const Scenario& scenario);
/// For a race, which needs many chances: a few of the faults, again and again.
Scenarios FoldedFaults(const Original& original, const Scenario& scenario);
/// For a failure without faults: few clients and few operations, on one key at a time.
Scenarios LeastLoad(const Original& original, const Scenario& scenario);
/// If the run had no faults: a few clients at full speed, which give a race many chances.
Scenarios Crowded(const Original& original);
Scenarios FewerNodes(const Original& original, const Scenario& scenario);
Scenarios LessTime(const Original& original, const Scenario& scenario);
Scenarios LessLoad(const Original& original, const Scenario& scenario);
Scenarios PlainerRoles(const Original& original, const Scenario& scenario);

}  // namespace cleave
