// What `init` prints after a trial that has failed, so that a long search shows its evidence.
#pragma once

#include <chrono>
#include <optional>

#include "harness/commands/doctor/rehearsal.h"
#include "harness/commands/init/learn/restart_trial.h"

namespace cleave {

/// A later trial may mend the problem, so the user gets only a few lines of it.
void TellProblem(const Rehearsal& seen);

/// Also shows the responses that were no success.
void TellComeback(Comeback seen, std::vector<ResponseKind> kinds);

/// Asks the user once before a series of trials would pass two minutes.
class TrialBudget {
 public:
  explicit TrialBudget(bool yes) : agreed_(yes ? std::optional(true) : std::nullopt) {}
  void CountTrial() { ++trials_; }
  bool AllowsMore();

 private:
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::optional<bool> agreed_;
  int trials_ = 0;
};

}  // namespace cleave
