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

/// Whether trials may take minutes: true with --yes, false for a shell's job in the background, and
/// nothing if the user must be asked. Call it before the process leaves the caller's group.
std::optional<bool> EarlyConsent(bool yes);

/// Asks the user once before a series of trials would pass the limit.
class TrialBudget {
 public:
  explicit TrialBudget(std::optional<bool> consent,
                       std::chrono::seconds limit = std::chrono::minutes(2))
      : consent_(consent), limit_(limit) {}
  void CountTrial() { ++trials_; }
  bool AllowsMore();

 private:
  const std::optional<bool> consent_;
  const std::chrono::seconds limit_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::optional<bool> agreed_;
  int trials_ = 0;
};

}  // namespace cleave
