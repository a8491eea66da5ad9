// For how long a client rests in a storm after a node has refused it.
#pragma once

#include <algorithm>

#include "harness/run/generator.h"

namespace cleave {

/// Nanoseconds. A leader is often gone before the usual pause is over, and then its log stays
/// empty. But refused operations count towards --rate, so they may take only half of it.
inline int64_t PauseInStorm(int clients, double rate) {
  constexpr double kShortest = 20 * kMillisecond, kUsual = 100 * kMillisecond;
  const double pause = rate > 0 ? 2.0 * kSecond * clients / rate : 0;
  return static_cast<int64_t>(std::clamp(pause, kShortest, kUsual));
}

}  // namespace cleave
