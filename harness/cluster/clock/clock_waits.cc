// See clock_waits.h.
#include "harness/cluster/clock/clock_waits.h"

#ifdef __x86_64__

#include <linux/futex.h>
#include <signal.h>
#include <sys/syscall.h>

#include <thread>

#include "harness/base/format.h"
#include "harness/cluster/calls/blocked_call.h"
#include "harness/cluster/calls/repeat_call.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUntraceable = {"an absolute wait of a thread that cannot be traced",
                                         "it follows the true time", true};
constexpr int kWakeTracer = SIGURG;

/// Whether RepeatCall has the thread. Its call is then interrupted, and held again.
bool TracedHere(int proc, pid_t thread) {
  const long tracer = ProcField(ReadProcFile(proc, Format("{}/status", thread)), "TracerPid:");
  return tracer > 0 && IsOwnThread(tracer);
}

}  // namespace

std::vector<CallRule> ClockWaits::Rules() {
  constexpr auto kCommand = static_cast<uint32_t>(FUTEX_CMD_MASK);
  return {
      {SYS_futex, {{1, kCommand, FUTEX_WAIT_BITSET}}, 3},
      {SYS_futex, {{1, kCommand, FUTEX_WAIT_REQUEUE_PI}}, 3},
      {SYS_futex, {{1, kCommand, FUTEX_LOCK_PI}}, 3},
      {SYS_futex, {{1, kCommand, kFutexLockPi2}}, 3},
      {kFutexWaitv, {}, 3},
      {kFutexWait, {}, 4},
      {SYS_clock_nanosleep, {{1, TIMER_ABSTIME, TIMER_ABSTIME}}, 2},
      {SYS_mq_timedsend, {}, 4},
      {SYS_mq_timedreceive, {}, 4},
  };
}

void ClockWaits::Answer(const HeldCall& call, int argument) {
  BlockedCall blocked = {.number = call.number()};
  for (int i = 0; i < 6; ++i) blocked.arguments[i] = call.argument(i);
  errno = 0;
  const std::optional<TimedWait> wait = TimeoutOf(calls_.proc(), call.thread(), blocked);
  if (!wait && errno == EPERM && clock_.IsChanged()) calls_.Note(kUntraceable);
  if (!wait || !wait->clock) return call.Continue();
  const std::lock_guard lock(mutex_);
  // FollowChanges may lag behind a clock that the program has read already.
  const uint32_t version = clock_.Version();
  const ClockShift shift = clock_.Get();
  const ClockLead lead = clock_.Lead();
  // A true deadline from faster time comes early if the rate falls. So the watch ends such a wait,
  // unless the clock is so far behind that the program's own deadline would come earlier still.
  const int64_t now = TrueTime(*wait->clock);
  const bool is_watched =
      lead.rate > 1 && TrueDeadline(shift, wait->time, now, {lead.lead, 1}) <= wait->time;
  if (IsWallClock(*wait->clock) && IsSkewed(shift) && !is_watched) {
    const timespec due = ToTimespec(TrueDeadline(shift, wait->time, now, lead));
    return std::thread([=, this] { Trace(call, argument, due, version); }).detach();
  }
  call.Continue();
  if (lead.lead > 0) sleeps_.Expect(call.thread(), *wait->clock, wait->time);
  if (IsWallClock(*wait->clock)) untraced_[call.thread()] = call;
  if (untraced_.size() < prune_at_) return;
  std::erase_if(untraced_, [](const auto& wait) { return kill(wait.first, 0) < 0; });
  prune_at_ = 2 * untraced_.size() + 1024;
}

void ClockWaits::Trace(const HeldCall& call, int argument, timespec time, uint32_t version) {
  std::unique_lock lock(mutex_);
  tracers_[pthread_self()] = version;
  lock.unlock();
  const auto stale = [&] { return clock_.Version() != version; };
  const bool traced = RepeatCallWith(call, argument, &time, sizeof time, stale);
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
  for (ClockShift shift = clock_.Get();;) {
    clock_.AwaitChange(version_);
    std::unique_lock lock(mutex_);
    version_ = clock_.Version();
    const ClockShift before = std::exchange(shift, clock_.Get());
    timers_.Follow(before.offset != shift.offset || before.period != shift.period);
    sleeps_.Wake();
    if (!IsSkewed(shift) && tracers_.empty()) continue;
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
