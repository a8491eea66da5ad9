// What led to one anomaly: faults, the accused operations and the nodes' log lines, on one clock.
#pragma once

#include <string>
#include <vector>

#include "harness/run/section.h"

namespace cleave {

struct StoryEvent {
  enum Type : uint8_t { kFault, kHeal, kAccused, kLog };
  Type type = kLog;
  int64_t time = 0, end = 0;       // nanoseconds
  std::vector<std::string> nodes;  // empty: all, or unknown
  std::string text;
  std::string style = "";  // of a fault: see Kind
};

struct Story {
  std::vector<StoryEvent> events;  // in the order of their times
  bool cut = false;                // some are left out
};

/// The operations that the anomaly cites, or the crash that it is.
std::vector<StoryEvent> AccusedEvents(const History& history, const Json& anomaly);

/// Empty if the history has no times.
Story StoryOf(const ReportInput& input, const Json& anomaly);

/// A chart with a lane for each node, and a list of the same events; "" if there are none.
std::string StoryHtml(const Story& story);

}  // namespace cleave
