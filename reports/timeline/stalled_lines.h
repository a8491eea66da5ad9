// Shows the stalls at log lines among the lines of the logs.
#pragma once

#include "harness/history/faults/log_stalls.h"
#include "reports/timeline/timed_lines.h"

namespace cleave {

/// Marks the line of each stall. A line that is in no log, perhaps because its server was killed
/// meanwhile, is added. `lines` are in the order of their times, before and after.
void MarkStalledLines(const std::vector<LogStall>& stalls, std::vector<TimedLine>* lines);

/// The last stalls that began before this moment, each as a sentence with the kind of its line.
std::vector<TimedLine> StallsBefore(const History& history, int64_t moment, size_t most);

}  // namespace cleave
