// Computes the percentiles of latencies.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/base/json.h"

namespace cleave {

/// Returns {"count", "p50", "p95", "p99", "p999", "max"} in milliseconds, for latencies in
/// nanoseconds; null if there are none. Reorders its argument. O(n).
Json Percentiles(std::vector<int64_t>* nanoseconds);

}  // namespace cleave
