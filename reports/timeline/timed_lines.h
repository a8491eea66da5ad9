// The lines of all nodes' logs and Cleave's own events, merged on the history's clock.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "harness/record/log_line.h"
#include "harness/run/section.h"

namespace cleave {

struct TimedLine {
  int64_t time = 0;  // nanoseconds
  LineKind kind = LineKind::kInfo;
  std::string node;  // "": it is about several nodes, or none
  std::string text;
  std::string file = {};    // in the node's folder; "": an event of Cleave's
  bool leadership = false;  // see MentionsLeadership
};

struct TimedLines {
  std::vector<TimedLine> lines;  // in the order of their times
  int64_t focus = 0;             // the first violation, or else the end of the run
  bool cut = false;              // some lines of the logs are left out
};

/// A line has the time of its own stamp, less the skew that a fault gave its node's clock. A line
/// without a plausible stamp has the time at which it was first seen (log-times.tsv), and a line
/// with neither is left out. Of logs that have more than `bytes` together, it reads the parts
/// around the focus. Another tool's history has no lines.
TimedLines ReadTimedLines(const ReportInput& input, uint64_t bytes = 48 << 20);

/// Keeps at most `most` lines: first events, then warnings and lines about leaders, then the
/// others. Among equals, it keeps the lines nearest to the focus.
void KeepNearFocus(size_t most, TimedLines* timed);

/// The content of timeline.txt.
std::string TimelineText(const TimedLines& timed);
inline constexpr char kTimelineFile[] = "timeline.txt";

}  // namespace cleave
