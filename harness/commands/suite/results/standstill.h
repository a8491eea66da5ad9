// A busy machine can keep a correct store from serving, so such a failure needs a repetition.
#pragma once

#include <algorithm>

#include "harness/commands/suite/results/night.h"
#include "harness/history/anomalies.h"

namespace cleave {

inline bool OnlyStoodStill(const NightRun& run) {
  return run.status == RunStatus::kFailed && !run.causes.empty() &&
         std::ranges::all_of(run.causes, IsStandstill);
}

inline bool StoodStillOnBusyMachine(const NightRun& run) {
  return OnlyStoodStill(run) && (run.first.jobs > 1 || run.first.load > 1);
}

}  // namespace cleave
