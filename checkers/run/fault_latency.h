// How long answers took without faults, and during each kind of fault.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/base/json.h"
#include "harness/history/faults/fault_spans.h"

namespace cleave {

/// A fault that was in force. All times are those of the history, in nanoseconds.
struct Strike {
  const FaultSpan* span = nullptr;
  int64_t begun = 0, stopped = 0, healed = 0;
  int64_t well = INT64_MAX;  // when every node had served again; INT64_MAX: not in this run
  int64_t next = INT64_MAX;  // when the next fault began
  bool alone = false;        // no other fault was in force before it was healed
};

/// Returns {"without-faults": P, "during": {"kill": P, …}}, where P are Percentiles (null if there
/// are no answers). An answer counts by the time of its call: during a fault, or while no fault was
/// in force and every node had served again since the last one. If a kind of fault was ever alone,
/// only those times count for it. Calls after `end` do not count.
/// O(answers · log(answers) + answers during each fault).
Json LatencyByFault(const History& history, int64_t end, const std::vector<Strike>& strikes);

}  // namespace cleave
