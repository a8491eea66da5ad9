// A user's commands on the timeline: their starts, their output, their endings, and the assertions
// that have failed in them or in a server.
#pragma once

#include <vector>

#include "reports/timeline/timed_lines.h"

namespace cleave {

/// In place of a node, the lines of a command have its option: "--run".
std::vector<TimedLine> LinesOfCommands(const ReportInput& input);

/// The frame of the strip that assets/commands.js draws; "" if the run has no commands.
std::string StripOfCommands(const History& history);

}  // namespace cleave
