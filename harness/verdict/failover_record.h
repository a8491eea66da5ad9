// Finds out whether a store that has failed over in a run has stopped doing so. A replica can halt
// while its process lives on, and only the next loss of another node shows that. JudgeMajorities
// calls this for the faults outside the storms. Times are nanoseconds.
#pragma once

#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/store_shape.h"

namespace cleave {

/// A fault that took a minority away and overlapped no other, during which the remaining nodes were
/// asked for writes and acknowledged none.
struct StalledFailover {
  NodeSet away;
  FaultMoment begun, stopped;
  int64_t asked_for = 0;       // from the first of these writes to the last one
  bool served_before = false;  // The store had served without exactly these nodes.
};

struct FailoverRecord {
  int64_t slowest = 0;  // of the failovers that have succeeded
  /// Those since the last failover that succeeded, if they lasted much longer than `slowest`.
  std::vector<StalledFailover> stalled;
};

/// A server that a fault has ended gets `recovery_time` before it counts as one of a majority.
/// O(faults · operations).
FailoverRecord RecordOfFailovers(const History& history, int nodes, int64_t recovery_time);

}  // namespace cleave
