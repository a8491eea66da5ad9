// Cleave's own events as lines of the timeline: phases, faults, exits of servers, changes of
// leader, and the operations of the first violation.
#pragma once

#include <optional>
#include <vector>

#include "harness/record/history_clock.h"
#include "reports/timeline/timed_lines.h"
#include "reports/timeline/violation.h"

namespace cleave {

/// The lines are in no order. The history must have times.
std::vector<TimedLine> EventsOfRun(const ReportInput& input,
                                   const std::optional<FirstViolation>& first);

/// The last rounds of a storm that began before this moment.
std::vector<TimedLine> RoundsBefore(const ReportInput& input, int64_t moment, size_t most);

}  // namespace cleave
