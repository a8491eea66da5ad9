// What workloads and checkers agree on for stores whose replicas may lag.
#pragma once

#include <cstdint>

namespace cleave {

/// The promise of a store whose nodes all take writes, and agree only in the end.
inline constexpr const char* kEventual = "eventual";

/// Nanoseconds. A replica whose final reads may lag has diverged once it lacks data for this long.
inline constexpr int64_t kConvergenceTime = 20'000'000'000;
/// Nanoseconds. A write is lost if all replicas still lack it this long after its acknowledgement.
inline constexpr int64_t kLongestLag = 5'000'000'000;

}  // namespace cleave
