// What the script needs to draw the nodes' lanes and to list their logs.
#pragma once

#include <string>

#include "reports/timeline/timed_lines.h"

namespace cleave {

/// Returns the columns of the lines, in about `bytes` at most, and adds "sources", "logs-cut",
/// "cluster", "exits", "leaders" and "first" to the page's data.
std::string TimelineColumns(const ReportInput& input, TimedLines timed, size_t bytes, Json* page);

}  // namespace cleave
