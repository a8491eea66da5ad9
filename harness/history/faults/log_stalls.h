// The stalls at log lines that a history records. Each has an event at its end.
#pragma once

#include <string>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

inline constexpr char kLogStallEvent[] = "log-stall";

struct LogStall {
  std::string node;
  std::string kind;               // see harness/run/faults/line_kind.h
  std::string text;               // the beginning of the line that the thread was about to write
  int64_t length = 0, began = 0;  // nanoseconds

  /// The value of its event.
  Json ToJson() const;
};

/// In the order in which they began.
std::vector<LogStall> LogStalls(const History& history);

}  // namespace cleave
