// The timers that a node's programs have set to a point in time on the wall clock.
#pragma once

#include <map>
#include <tuple>

#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {

inline bool IsSkewed(const ClockShift& shift) { return shift.offset != 0 || shift.drift != 0; }
inline timespec ToTimespec(int64_t time) { return {time / 1'000'000'000, time % 1'000'000'000}; }
inline int64_t FromTimespec(timespec time) { return time.tv_sec * 1'000'000'000 + time.tv_nsec; }

/// The calls are timerfd_settime and timer_settime.
class ClockTimers {
 public:
  explicit ClockTimers(NodeCalls& calls) : calls_(calls) {}

  bool OnWallClock(const HeldCall& call) const;
  /// `due` is the true time to which the timer is set instead.
  void Remember(const HeldCall& call, const itimerspec& setting, int64_t due);
  /// Sets the timers anew for a clock that has changed, or notes that it cannot.
  void Follow(const ClockShift& shift);

 private:
  struct Timer {
    itimerspec setting = {};
    int64_t due = 0;
    bool movable = false;
  };
  using Name = std::tuple<pid_t, int, int>;  // the process, the call, and its first argument

  bool Move(const Name& name, Timer& timer, const ClockShift& shift);

  NodeCalls& calls_;
  std::map<Name, Timer> timers_;
};

}  // namespace cleave
