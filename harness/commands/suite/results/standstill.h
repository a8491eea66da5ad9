// A busy machine can keep a correct store from serving, so such a failure needs a repetition.
#pragma once

#include <algorithm>

#include "harness/commands/suite/results/night.h"
#include "harness/history/anomalies.h"

namespace cleave {

inline constexpr char kTimeRateOption[] = "--time-rate";

inline bool OnlyStoodStill(const NightRun& run) {
  return run.status == RunStatus::kFailed && !run.causes.empty() &&
         std::ranges::all_of(run.causes, IsStandstill);
}

/// Faster time is a slower machine.
inline bool StoodStillOnBusyMachine(const NightRun& run) {
  const bool hurried = std::ranges::contains(run.explored.words, kTimeRateOption);
  return OnlyStoodStill(run) && (run.first.jobs > 1 || run.first.load > 1 || hurried);
}

}  // namespace cleave
