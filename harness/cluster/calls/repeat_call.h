// Makes a thread do a system call once more, by ptrace: seccomp cannot change the arguments of a
// call. Each function needs a thread that traces nothing else and ends afterwards. x86-64 only.
#pragma once

#include <signal.h>
#include <sys/ptrace.h>

#include <functional>

#include "harness/cluster/calls/held_call.h"

namespace cleave {

// Results that programs never see, because the kernel makes the call again: always; unless a signal
// handler runs; the same, but with the deadline that it has saved.
inline constexpr int64_t kRestartAlways = -513, kRestartUnlessHandled = -514, kRestartSaved = -516;
inline bool IsRestart(int64_t result) { return result >= kRestartSaved && result <= -512; }
/// The wait status of PTRACE_INTERRUPT, without its lowest byte.
inline constexpr int kInterruptStop = SIGTRAP | PTRACE_EVENT_STOP << 8;

inline bool IsOwnThread(long thread) {
  return tgkill(getpid(), static_cast<pid_t>(thread), 0) == 0;
}

/// If the thread still waits in this call, which was let go, the filter holds it again.
void RepeatCall(const HeldCall& call);

/// Lets the held call go on with `argument` pointing to a copy of `value`, and waits for its end.
/// The program finds its registers and its own value unchanged. `stale` is asked whenever a signal
/// interrupts this function: if it is true, the filter holds the call again. Returns false, without
/// answering the call, if the thread cannot be traced.
bool RepeatCallWith(const HeldCall& call, int argument, const void* value, size_t size,
                    const std::function<bool()>& stale);

}  // namespace cleave
