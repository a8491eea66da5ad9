// See clock_waits.h.
#include "harness/cluster/clock/clock_waits.h"

#ifdef __x86_64__

#include <signal.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>

#include <thread>

#include "harness/cluster/calls/blocked_call.h"
#include "harness/cluster/calls/repeat_call.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUntraceable = {"an absolute wait of a thread that cannot be traced",
                                         "it follows the true time", true};
constexpr int kWakeTracer = SIGURG;

bool SetsTimer(const HeldCall& call) {
  return call.number() == SYS_timerfd_settime || call.number() == SYS_timer_settime;
}

/// Other times mean "disarm" or "never", or the kernel refuses them.
bool IsDeadline(const timespec& time) {
  return time.tv_sec > 0 && time.tv_sec < 7'000'000'000 && time.tv_nsec >= 0 &&
         time.tv_nsec < 1'000'000'000;
}

/// Whether RepeatCall has the thread. Its call is then interrupted, and held again.
bool TracedHere(int proc, pid_t thread) {
  const long tracer =
      ProcField(ReadProcFile(proc, std::to_string(thread) + "/status"), "TracerPid:");
  return tracer > 0 && syscall(SYS_tgkill, getpid(), tracer, 0) == 0;
}

}  // namespace

void ClockWaits::Answer(const HeldCall& call, int argument) {
  itimerspec time = {};
  const bool timer = SetsTimer(call);
  const bool read = timer ? call.Read(call.argument(argument), &time, sizeof time)
                          : call.Read(call.argument(argument), &time.it_value, sizeof(timespec));
  if (!read && errno == EPERM && IsSkewed(clock_.Get())) calls_.Note(kUntraceable);
  if (!read || (timer && !timers_.OnWallClock(call))) return call.Continue();
  const std::lock_guard lock(mutex_);
  if (!IsDeadline(time.it_value)) {
    // A timer that never expires is the usual way to learn that the clock was set.
    const bool watches = timer && (call.argument(1) & TFD_TIMER_CANCEL_ON_SET) != 0;
    if (watches) timers_.Remember(call, time, INT64_MAX);
    return call.Continue();
  }
  // FollowChanges may lag behind a clock that the program has read already.
  const uint32_t version = clock_.Version();
  const ClockShift shift = clock_.Get();
  const int64_t due = TrueDeadline(shift, FromTimespec(time.it_value), TrueTime());
  if (timer) timers_.Remember(call, time, due);
  if (IsSkewed(shift)) {
    time.it_value = ToTimespec(due);
    return std::thread([=, this] { Trace(call, argument, time, version); }).detach();
  }
  call.Continue();
  if (!timer) untraced_[call.thread()] = call;
  if (untraced_.size() < prune_at_) return;
  std::erase_if(untraced_, [](const auto& wait) { return kill(wait.first, 0) < 0; });
  prune_at_ = 2 * untraced_.size() + 1024;
}

void ClockWaits::Trace(const HeldCall& call, int argument, itimerspec time, uint32_t version) {
  std::unique_lock lock(mutex_);
  tracers_[pthread_self()] = version;
  lock.unlock();
  const auto stale = [&] { return clock_.Version() != version; };
  const bool traced = SetsTimer(call)
                          ? RepeatCallWith(call, argument, &time, sizeof time, stale)
                          : RepeatCallWith(call, argument, &time.it_value, sizeof(timespec), stale);
  if (!traced && call.Waits() && !TracedHere(calls_.proc(), call.thread())) {
    calls_.Note(kUntraceable);
  }
  if (!traced) call.Continue();
  lock.lock();
  tracers_.erase(pthread_self());
}

/// Other calls must not be interrupted, because some would end with EINTR.
bool ClockWaits::StillWaits(const HeldCall& call) const {
  constexpr int kAttempts = 200;
  const auto now = ReadBlockedCall(calls_.proc(), std::to_string(call.thread()), kAttempts);
  return now && now->instruction == call.instruction() && now->arguments[0] == call.argument(0) &&
         (now->number == call.number() || now->number == SYS_restart_syscall);
}

/// Returns whether there was one. A tracer misses a signal that comes just before it sleeps.
bool ClockWaits::WakeStaleTracers() {
  const std::lock_guard lock(mutex_);
  bool found = false;
  for (const auto& [tracer, version] : tracers_) {
    if (version == clock_.Version()) continue;
    pthread_kill(tracer, kWakeTracer);
    found = true;
  }
  return found;
}

void ClockWaits::FollowChanges() {
  struct sigaction interrupt = {};
  interrupt.sa_handler = [](int) {};
  sigaction(kWakeTracer, &interrupt, nullptr);
  for (;;) {
    clock_.AwaitChange(version_);
    std::unique_lock lock(mutex_);
    version_ = clock_.Version();
    timers_.Follow(clock_.Get());
    for (const auto& wait : std::exchange(untraced_, {})) {
      std::thread([this, call = wait.second] {
        if (StillWaits(call)) RepeatCall(call);
      }).detach();
    }
    lock.unlock();
    while (WakeStaleTracers() && clock_.Version() == version_) usleep(2000);
  }
}

}  // namespace cleave

#endif
