// The timeout of the system call in which a thread sleeps. x86-64 only.
#pragma once

#include <sys/types.h>

#include <ctime>
#include <optional>

#include "harness/cluster/calls/blocked_call.h"

namespace cleave {

// Older headers lack these two calls, and this command of futex.
inline constexpr int kFutexWaitv = 449, kFutexWait = 455, kFutexLockPi2 = 13;

struct TimedWait {
  int64_t time = 0;                     // nanoseconds: its length, or its deadline on `clock`
  std::optional<clockid_t> clock = {};  // nothing: `time` is a length
  int64_t result = 0;                   // of the call at its timeout; an error is negative
  /// The address of a timeout that the kernel counts down, or 0. With zero there, the call ends as
  /// it does at its timeout, and clears its sets of descriptors.
  uint64_t countdown = 0;
};

/// Nothing if the call has no timeout. `proc` is a descriptor of /proc.
std::optional<TimedWait> TimeoutOf(int proc, pid_t process, const BlockedCall& call);

}  // namespace cleave
