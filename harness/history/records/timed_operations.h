// Turns operations that have a call time and a return time into the events of a history.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "harness/history/reading/event_collector.h"

namespace cleave {

struct TimedOperation {
  /// Its value is the output. Its process is not used.
  RawEvent completion = {};
  ValueId input = kNull;
  ValueId client = kNoValue;  // kNoValue: the operation gets a process of its own
  long double call = 0;
  std::optional<long double> ret = {};  // only an info may lack it
  Origin origin = {};
};

/// Adds the events in the order of their times. Intervals are closed, as in Porcupine: an operation
/// that is called at the time at which another one returns is concurrent with it. `unit` is the
/// nanoseconds in one unit of the times; if it is 0, the events get no times. O(n log n).
void AddTimedOperations(std::vector<TimedOperation> operations, long double unit,
                        EventCollector* collector);
/// The same for operations that are too many to keep. `operation(i)` is called once for each i
/// below `count`, in order, and returns them in the order of their calls. Either all of them have a
/// client, or none.
void AddTimedOperations(size_t count, const std::function<TimedOperation(size_t)>& operation,
                        long double unit, EventCollector* collector);

}  // namespace cleave
