// What a storm needs, and what it must leave out.
#pragma once

#include <set>

#include "harness/plan/plan.h"

namespace cleave {

/// Throws UsageError if the storm does not fit the other options.
void RequireLeaderStorm(const Plan& plan);

/// Whether the run sets clocks wrong, although the store need not survive some such fault.
bool HasAvoidedClock(const Plan& plan);

/// The ingredients that a store with this list of faults to avoid need not survive.
std::set<std::string> AvoidedInStorm(const std::vector<std::string>& avoid);

/// The first call may probe the machine.
StormEquipment EquipStorm(const Plan& plan);

}  // namespace cleave
