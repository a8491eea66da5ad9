// A busy machine can keep a correct store from serving, so such a failure needs a repetition.
#pragma once

#include <algorithm>

#include "harness/commands/suite/results/night.h"
#include "harness/history/anomalies.h"

namespace cleave {

inline constexpr char kTimeRateOption[] = "--time-rate";

/// Whether a search has given the run faster time, which is a slower machine.
inline bool WasHurried(const NightRun& run) {
  return std::ranges::contains(run.explored.words, kTimeRateOption);
}

inline bool OnlyStoodStill(const NightRun& run) {
  return (run.status == RunStatus::kFailed || run.status == RunStatus::kUndecided) &&
         !run.causes.empty() && std::ranges::all_of(run.causes, IsStandstill);
}

inline bool StoodStillOnBusyMachine(const NightRun& run) {
  return OnlyStoodStill(run) && (run.first.jobs > 1 || run.first.load > 1 || WasHurried(run));
}

/// How NightRun::alone has run, after the word "repeated".
inline const char* MannerOfRepetition(const NightRun& run) {
  return WasHurried(run) ? "at the normal rate" : "alone";
}

}  // namespace cleave
