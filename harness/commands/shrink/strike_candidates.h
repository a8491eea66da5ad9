// Shrinks storm:strikes to a few of its strikes, which it then repeats.
#pragma once

#include "harness/commands/shrink/candidates.h"

namespace cleave {

bool StartsStrikes(const ScheduledFault& fault);
/// The strikes that the scenario lists.
size_t CountOfStrikes(const Scenario& scenario);

/// Only the strikes that came just before an accused operation: each alone, and the last few.
Scenarios LastStrikes(const Original& original, const Scenario& scenario);
/// Without half of the strikes, or without one.
Scenarios FewerStrikes(const Original& original, const Scenario& scenario);

/// "storm that repeats 2 strikes", and then a line for each.
std::vector<std::string> StrikesInWords(const Json& value, int nodes);

}  // namespace cleave
