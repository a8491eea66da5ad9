// Finds out who leads when a fault starts, so that a replay can strike by role. A store under
// faults may answer late or never, so the fault waits only for a moment.
#pragma once

#include <chrono>
#include <map>
#include <memory>
#include <string>

#include "harness/run/fault.h"
#include "nemesis/schedules/schedule.h"

namespace cleave {

class LeaderNotes {
 public:
  /// Asks for the sake of faults[entry] of the schedule. An answer counts until shortly after
  /// `patience`: a later one may name the successor. `context` must outlive the executor's run.
  asio::awaitable<void> Ask(const FaultContext& context, size_t entry,
                            std::chrono::nanoseconds patience);
  /// Moves the answers so far into the schedule, which must have their entries by now.
  void MoveInto(Schedule* schedule);

 private:
  using Answers = std::map<size_t, std::string>;
  std::shared_ptr<Answers> answers_ = std::make_shared<Answers>();
};

}  // namespace cleave
