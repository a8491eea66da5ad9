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
/// After this time, Cleave asks for the leader only around the final reads. INT64_MAX: never.
int64_t EndOfLeaderWatch(const History& history);
/// Empty if the store never named a leader. An entry without a node ends each time in which Cleave
/// asked, so a leader that was seen late does not lengthen the term of the one before it.
std::vector<LeaderNamed> LeadersNamed(const History& history);

/// The last rounds of a storm that began before this moment.
std::vector<TimedLine> RoundsBefore(const ReportInput& input, int64_t moment, size_t most);

}  // namespace cleave
