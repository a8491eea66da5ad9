// The history of a user's commands has no requests, but only looks at their traffic.
#pragma once

#include <algorithm>

#include "harness/history/run_course.h"

namespace cleave {

/// The function of those operations, which return how often a node has answered.
inline constexpr char kExchange[] = "exchange";
/// The mark at the end of each start of a command.
inline constexpr char kCommandMark[] = "command";

/// Then the durations of the operations are no latencies, and their number is no throughput. An
/// operation waits for the next answer, which may be that of a request from just before its end.
inline bool HasExchanges(const History& history) {
  return std::ranges::any_of(history.course().marks, [](const RunMark& mark) {
    return mark.name == kCommandMark && mark.value.contains("answers");
  });
}

}  // namespace cleave
