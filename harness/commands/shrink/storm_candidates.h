// A storm, and the stalls at log lines, are each one long fault of a schedule that strikes hundreds
// of times. These proposals shrink such a fault from the inside.
#pragma once

#include "harness/commands/shrink/candidates.h"

namespace cleave {

bool StartsStorm(const ScheduledFault& fault);
bool StartsLeaderStorm(const ScheduledFault& fault);
bool HasStorm(const Scenario& scenario);
/// The kinds of line at which it stalls, as far as it names them.
std::vector<std::string> StalledLines(const Scenario& scenario);

/// The run without its stalls, and then with each kind of line alone, the likeliest first. The
/// right kind fails more often than all together, because it gets all the stalls.
Scenarios SingleLines(const Original& original);
Scenarios FewerLines(const Original& original, const Scenario& scenario);

/// Only the rounds of a storm that came just before the anomaly: alone, and beside the other kinds
/// of fault that the scenario has.
Scenarios LastRounds(const Original& original, const Scenario& scenario);
/// One to three changes of leader in place of all faults. They wait for events, and repeat.
Scenarios Handovers(const Original& original, const Scenario& scenario);
/// A partition or a kill of the leader in place of each storm.
Scenarios WithoutStorms(const Original& original, const Scenario& scenario);
/// A storm of leaders without one of its rounds, or without one ingredient.
Scenarios FewerRounds(const Original& original, const Scenario& scenario);

}  // namespace cleave
