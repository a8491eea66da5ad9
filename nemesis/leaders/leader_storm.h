// The faults storm:leaders and storm:snapshots, which also send the requests: see docs/storms.md.
#pragma once

#include "harness/run/fault.h"
#include "nemesis/leaders/round.h"

namespace cleave {

/// Both throw FaultError for wrong parameters.
std::set<std::string> ReadStormWithout(const Json& parameters);
LeaderStormPlan ReadLeaderStorm(const Json& parameters);

/// Lets the storm with these parameters repeat only the rounds with these numbers.
void KeepOnlyRounds(const std::vector<int64_t>& numbers, Json* parameters);

/// To inject it, the context needs its `leader_storm`.
std::unique_ptr<Fault> NewLeaderStorm();

}  // namespace cleave
