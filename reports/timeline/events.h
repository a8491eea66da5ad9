// Cleave's own events as lines of the timeline: phases, faults, exits of servers, changes of
// leader, and the operations of the first violation.
#pragma once

#include <optional>
#include <vector>

#include "reports/timeline/timed_lines.h"
#include "reports/timeline/violation.h"

namespace cleave {

/// The lines are in no order. The history must have times.
std::vector<TimedLine> EventsOfRun(const ReportInput& input,
                                   const std::optional<FirstViolation>& first);

/// From this time on, the store named this node as its leader; "": none. Cleave polls the store,
/// so the time may be late.
struct LeaderNamed {
  int64_t time = 0;
  std::string node;
};
/// Empty if the store never named a leader. The last entry ends the time in which Cleave asked.
std::vector<LeaderNamed> LeadersNamed(const History& history);

/// The last rounds of a storm that began before this moment.
std::vector<TimedLine> RoundsBefore(const ReportInput& input, int64_t moment, size_t most);

}  // namespace cleave
