// See clock_timers.h.
#include "harness/cluster/clock/clock_timers.h"

#include <signal.h>
#include <sys/syscall.h>
#include <sys/timerfd.h>

#include "harness/cluster/calls/blocked_call.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUnmovedTimer = {
    "an absolute timer that is periodic, of timer_create, or has CANCEL_ON_SET",
    "it does not notice a change of the clock after it was set", true};

}  // namespace

bool ClockTimers::OnWallClock(const HeldCall& call) const {
  const std::string thread = std::to_string(call.thread());
  const std::string id = std::to_string(static_cast<int>(call.argument(0)));
  if (call.number() == SYS_timerfd_settime) {
    const std::string timer = ReadProcFile(calls_.proc(), thread + "/fdinfo/" + id);
    return ProcField(timer, "clockid:") == CLOCK_REALTIME;
  }
  // Not every kernel lists POSIX timers. But no other clock has run for 30 years.
  itimerspec setting = {};
  return call.Read(call.argument(2), &setting, sizeof setting) &&
         setting.it_value.tv_sec > 1'000'000'000;
}

void ClockTimers::Remember(const HeldCall& call, const itimerspec& setting, int64_t due) {
  const std::string status = ReadProcFile(calls_.proc(), std::to_string(call.thread()) + "/status");
  const auto process = static_cast<pid_t>(ProcField(status, "\nTgid:"));
  if (process <= 0) return;
  const bool movable =
      call.number() == SYS_timerfd_settime && (call.argument(1) & TFD_TIMER_CANCEL_ON_SET) == 0;
  timers_[{process, call.number(), static_cast<int>(call.argument(0))}] = {setting, due, movable};
}

/// Returns whether the timer has to be followed further.
bool ClockTimers::Move(const Name& name, Timer& timer, const ClockShift& shift) {
  const auto [process, call, id] = name;
  const timespec& interval = timer.setting.it_interval;
  const bool periodic = interval.tv_sec != 0 || interval.tv_nsec != 0;
  const int64_t before = TrueTime();
  if ((timer.due <= before && !periodic) || kill(process, 0) < 0) return false;
  if (!timer.movable || timer.due <= before) {
    calls_.Note(kUnmovedTimer);
    return false;
  }
  const ScopedFd owner(static_cast<int>(syscall(SYS_pidfd_open, process, 0)));
  const ScopedFd copy(static_cast<int>(syscall(SYS_pidfd_getfd, owner.get(), id, 0)));
  itimerspec setting = {};
  if (timerfd_gettime(copy.get(), &setting) < 0) return false;
  // The program may have set it to a duration since, which the filter does not hold.
  constexpr int64_t kSlack = 1'000'000;
  const int64_t left = FromTimespec(setting.it_value), read_at = timer.due - left;
  if (left == 0 || read_at < before - kSlack || read_at > TrueTime() + kSlack) return true;
  timer.due = TrueDeadline(shift, FromTimespec(timer.setting.it_value), before);
  setting.it_value = ToTimespec(timer.due);
  syscall(SYS_timerfd_settime, copy.get(), TFD_TIMER_ABSTIME, &setting, nullptr, 0, kPassMark);
  return true;
}

void ClockTimers::Follow(const ClockShift& shift) {
  for (auto timer = timers_.begin(); timer != timers_.end();) {
    timer = Move(timer->first, timer->second, shift) ? std::next(timer) : timers_.erase(timer);
  }
}

}  // namespace cleave
