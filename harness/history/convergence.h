// The time that workloads give a replica to catch up, and that checkers demand as proof.
#pragma once

#include <cstdint>

namespace cleave {

/// Nanoseconds. A replica whose final reads may lag has diverged once it lacks data for this long.
inline constexpr int64_t kConvergenceTime = 20'000'000'000;
/// Nanoseconds. A write is lost if all replicas still lack it this long after its acknowledgement.
inline constexpr int64_t kLongestLag = 5'000'000'000;

}  // namespace cleave
