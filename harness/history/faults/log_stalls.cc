// Writes and reads the event, so that its keys stand in one place.
#include "harness/history/faults/log_stalls.h"

#include <algorithm>

#include "harness/base/json_at.h"
#include "harness/history/run_course.h"

namespace cleave {

static constexpr int64_t kStallUnit = 1'000'000;

Json LogStall::ToJson() const {
  return {{"node", node}, {"line", kind}, {"text", text}, {"ms", length / kStallUnit}};
}

std::vector<LogStall> LogStalls(const History& history) {
  std::vector<LogStall> stalls;
  for (const RunMark& event : history.course().Marks({kLogStallEvent})) {
    if (event.time < 0) continue;
    const Json& value = event.value;
    const uint64_t ms = std::min<uint64_t>(CountAt(value, "ms"), event.time / kStallUnit);
    const int64_t length = static_cast<int64_t>(ms) * kStallUnit;
    stalls.push_back({TextAt(value, "node"), TextAt(value, "line"), TextAt(value, "text"), length,
                      event.time - length});
  }
  std::ranges::stable_sort(stalls, {}, &LogStall::began);
  return stalls;
}

}  // namespace cleave
