// Which faults take a majority of the nodes away. A running cluster may not come back from that by
// itself: see "A way back" in docs/reference/cluster-files.md.
#pragma once

#include <string>
#include <vector>

#include "harness/run/fault.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

/// Whether a word of --nemesis names such a shape or a role, as "kill:all" does.
bool NamesMajority(const std::string& word, int nodes);

/// Whether the schedule may have `fault` on a majority, together with the `others` that are active.
/// Any `tolerated` nodes leave each replica group its majority.
bool SchedulesMajority(const Schedule& schedule, int nodes, int tolerated, const std::string& fault,
                       const std::vector<std::string>& others);

/// Throws FaultError if the nodes in `parameters`, together with those that do not serve, are more
/// than a minority. So faults on single nodes cannot add up while a node is slow to come back.
asio::awaitable<void> RequireMajorityLeft(FaultContext& context, Json parameters,
                                          std::chrono::seconds patience);

}  // namespace cleave
