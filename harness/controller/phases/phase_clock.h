// Keeps the phase of a run, and its deadline in real time. Each step of a run has a shorter limit
// of its own, so a deadline only ends a run in which one of those has failed.
#pragma once

#include <string>

#include "harness/run/run_part.h"

namespace cleave {

struct TestSetup;

/// All times are nanoseconds since the test began.
class PhaseClock {
 public:
  explicit PhaseClock(const TestSetup& setup) : setup_(setup) {}

  RunPhase phase() const { return phase_; }
  /// `recovery` is the time that the store gets for one step of its recovery.
  void Enter(RunPhase phase, int64_t now, int64_t recovery);
  /// The main phase has no fixed length, so its deadline counts from its last event.
  void Progress(int64_t now) { deadline_ = now + allowance_; }

  /// "" unless it is time to say what the phase waits for. The pauses between two notices double.
  std::string Notice(int64_t now, const RunParts& parts);
  /// "" unless the deadline has just passed.
  std::string Overdue(int64_t now, const RunParts& parts);

 private:
  std::string WaitsFor(const RunParts& parts) const;

  const TestSetup& setup_;
  RunPhase phase_ = RunPhase::kSetup;
  int64_t began_ = 0, allowance_ = 0, deadline_ = INT64_MAX, next_notice_ = 0;
};

}  // namespace cleave
