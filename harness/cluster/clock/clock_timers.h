// The timers of a node's programs: alarm, setitimer, and those of timer_create and timerfd_create.
//
// The launcher answers their calls, and keeps each deadline in the node's time. It sends the signal
// of a timer itself. It sets a timerfd to the true time, and again whenever the clock changes.
#pragma once

#include <signal.h>

#include <map>
#include <mutex>
#include <tuple>

#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {

class ClockTimers {
 public:
  ClockTimers(const NodeClock& clock, NodeCalls& calls) : clock_(clock), calls_(calls) {}

  static std::vector<CallRule> Rules();
  void Answer(const HeldCall& call);
  /// The clock was changed. `was_set`: the wall clock has jumped.
  void Follow(bool was_set);
  [[noreturn]] void Run();

 private:
  enum class Kind : uint8_t { kAlarm, kPosix, kDescriptor };
  using Name = std::tuple<pid_t, Kind, int>;  // with the process, and its number for the timer
  struct Timer {
    ScopedFd process;  // a pidfd, because ids are used again
    clockid_t clock = CLOCK_MONOTONIC;
    int64_t deadline = 0, interval = 0;
    // Of a timerfd: its setting in the kernel, and whether it wants to hear of jumps.
    int64_t true_deadline = 0, true_interval = 0;
    bool watches = false;
  };
  struct Request;

  static Request RequestOf(const HeldCall& call);
  std::optional<clockid_t> ClockOf(const Name& name) const;
  /// The time until it expires, and its interval.
  itimerspec Left(const Name& name);
  /// Returns 0, or a negative error.
  int Set(const Name& name, clockid_t clock, const Request& request);
  bool SetInKernel(const Name& name, Timer& timer) const;
  bool IsAsSet(const Name& name, const Timer& timer) const;
  /// Whether Run must let it expire, because the kernel will not do so in time.
  bool IsEndedHere(const Name& name, const Timer& timer) const;
  /// Returns whether the timer still exists.
  bool Expire(const Name& name, Timer& timer) const;
  void Advance(Timer& timer) const;

  const NodeClock& clock_;
  NodeCalls& calls_;
  TrueAlarm alarm_;
  std::mutex mutex_;  // of all below
  std::map<Name, Timer> timers_;
  int64_t wakes_at_ = INT64_MAX;
};

}  // namespace cleave
