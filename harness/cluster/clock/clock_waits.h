// Makes waits until a point in time follow a node's wall clock. x86-64 only.
//
// While the clock is right, such a call goes on unchanged. While it is skewed, the call is made
// with the true time at which the node's clock reaches its deadline. When the clock is set, all
// waits begin again.
#pragma once

#include <pthread.h>

#include <map>
#include <mutex>

#include "harness/cluster/clock/clock_timers.h"

namespace cleave {

class ClockWaits {
 public:
  ClockWaits(const NodeClock& clock, NodeCalls& calls)
      : clock_(clock), calls_(calls), timers_(calls), version_(clock.Version()) {}

  /// `argument` points to the call's deadline, or to the setting of a timer.
  void Answer(const HeldCall& call, int argument);
  [[noreturn]] void FollowChanges();

 private:
  void Trace(const HeldCall& call, int argument, itimerspec time, uint32_t version);
  bool WakeStaleTracers();
  bool StillWaits(const HeldCall& call) const;

  const NodeClock& clock_;
  NodeCalls& calls_;
  std::mutex mutex_;  // of all below
  ClockTimers timers_;
  uint32_t version_;
  std::map<pid_t, HeldCall> untraced_;  // the last wait of each thread; it may be over
  size_t prune_at_ = 0;
  std::map<pthread_t, uint32_t> tracers_;  // with the version of the clock that each has used
};

}  // namespace cleave
