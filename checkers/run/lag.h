// Measures how long an acknowledged write takes to show on every node.
#pragma once

#include <string_view>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Each read that misses or finds an acknowledged write bounds the lag of its node. If a fault came
/// between, the lag counts from the fault's end. `type` is "register", "set" or "counter". `limit`
/// is in nanoseconds; 0: there is none.
///
/// In the data, "calm" and "faults" have times as [low, high] in milliseconds, with null for no
/// bound. "series" has [when, age of the write, missed] for a chart.
CheckResult MeasureLag(const History& history, std::string_view type, int64_t limit);

}  // namespace cleave
