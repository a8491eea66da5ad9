// Makes waits until a point in time follow a node's clocks. x86-64 only.
//
// Such a call goes on unchanged, and in faster time the SleepWatch ends it. A skewed wall clock may
// also be behind, so the call is then made with the true time at which that clock reaches its
// deadline. When the clock is changed, these waits begin again.
#pragma once

#include <pthread.h>

#include <map>
#include <mutex>

#include "harness/cluster/clock/clock_timers.h"
#include "harness/cluster/clock/sleep_watch.h"

namespace cleave {

class ClockWaits {
 public:
  ClockWaits(const NodeClock& clock, NodeCalls& calls, ClockTimers& timers, SleepWatch& sleeps)
      : clock_(clock), calls_(calls), timers_(timers), sleeps_(sleeps), version_(clock.Version()) {}

  static std::vector<CallRule> Rules();
  /// `argument` points to the call's deadline.
  void Answer(const HeldCall& call, int argument);
  /// Tells the timers and the watch of each change, too.
  [[noreturn]] void FollowChanges();

 private:
  void Trace(const HeldCall& call, int argument, timespec time, uint32_t version);
  bool WakeStaleTracers();
  bool StillWaits(const HeldCall& call) const;

  const NodeClock& clock_;
  NodeCalls& calls_;
  ClockTimers& timers_;
  SleepWatch& sleeps_;
  std::mutex mutex_;  // of all below
  uint32_t version_;
  std::map<pid_t, HeldCall> untraced_;  // the last wait of each thread; it may be over
  size_t prune_at_ = 0;
  std::map<pthread_t, uint32_t> tracers_;  // with the version of the clock that each has used
};

}  // namespace cleave
