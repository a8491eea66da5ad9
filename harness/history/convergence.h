// What workloads and checkers agree on for stores whose replicas may lag.
#pragma once

#include <cstdint>
#include <string_view>

namespace cleave {

/// The promise of a store whose nodes all take writes, and agree only in the end.
inline constexpr const char* kEventual = "eventual";
/// The same, but any write of a register may win, even one that was knowingly replaced.
inline constexpr const char* kConvergent = "convergent";

inline bool OnlyConverges(std::string_view promise) {
  return promise == kEventual || promise == kConvergent;
}

/// A mark in the final phase: the time to converge is over, so every later read is a final read.
inline constexpr const char* kOverdueMark = "convergence-due";
/// A mark after the final reads. Its "keys" ended wrongly, and became right after another write.
inline constexpr const char* kCaughtUpMark = "caught-up";

/// Nanoseconds. A replica whose final reads may lag has diverged once it lacks data for this long.
inline constexpr int64_t kConvergenceTime = 20'000'000'000;
/// Nanoseconds. A write is lost if all replicas still lack it this long after its acknowledgement.
inline constexpr int64_t kLongestLag = 5'000'000'000;

}  // namespace cleave
