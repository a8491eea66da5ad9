// Fits the steps of sequences to the work of an application: each fault meets work, and the work
// must resume before the next one.
//
// A fault at an instance comes in the middle of a write or a job. A step with "queue": "full" comes
// while jobs wait in the store, and one with "empty" while the workers wait for jobs.
#pragma once

#include <optional>

#include "nemesis/schedules/step_guide.h"
#include "nemesis/sequences/role_turns.h"
#include "nemesis/sequences/work_wait.h"

namespace cleave {

class WorkSteps {
 public:
  /// Without a book in the rules, it adds no step.
  WorkSteps(WorkRules rules, bool may_pause) : rules_(std::move(rules)), may_pause_(may_pause) {}

  /// Adds its waits to the steps of a sequence that has this turn.
  void AddWaits(const RoleTurn& turn, FaultSteps* steps);
  /// For the two cues that AddWaits uses. `old` is the node that the sequence calls so.
  bool Happened(Cue::Paced wait, const std::string& old, int64_t now);
  void Waited(const Cue& cue, bool happened, FaultSteps* rest);

  /// Lets the nodes' time run faster during each fault that must outlast the lease, which is 0 if
  /// it is unknown.
  void HurryLeases(int64_t lease, FaultSteps* steps) const;
  /// Nothing unless such a fault is in force.
  std::optional<bool> HasLeaseEnded(int64_t now) const {
    return rules_.clock ? rules_.clock->HasFaultLastedEnough(now) : std::nullopt;
  }

  /// No further fault may come.
  bool stopped() const { return has_stopped_ && !rules_.goes_on; }
  bool IsWorker(const std::string& node) const {
    return rules_.book && rules_.book->IsWorker(node);
  }
  /// Before the first effect, any role may.
  bool MayHaveWorker(const StackRole& role) const;

 private:
  enum Moment : uint8_t { kAmidWrite, kAmidJob, kFullQueue, kFullQueueInPause, kEmptyQueue };

  ScheduledFault WaitFor(Moment moment) const;
  bool HasCome(Moment moment, const std::string& old, int64_t now);

  const WorkRules rules_;
  const bool may_pause_;
  std::optional<WorkWait> wait_;
  WorkWait::Advice advice_ = WorkWait::kWait;
  bool on_store_ = false, was_on_store_ = false;  // or on a link: this sequence, and the last
  bool has_stopped_ = false;
  std::deque<Moment> moments_;  // those of the waits that are left
  int64_t empty_since_ = -1;
  int strikes_ = 0;  // at instances
};

}  // namespace cleave
