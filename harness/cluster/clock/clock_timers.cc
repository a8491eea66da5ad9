// See clock_timers.h. proc(5) describes the files `timers` and `fdinfo`.
#include "harness/cluster/clock/clock_timers.h"

#ifdef __x86_64__

#include <poll.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>

#include <algorithm>
#include <bit>

#include "harness/base/format.h"
#include "harness/cluster/calls/blocked_call.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kUnheardJump = {"an absolute timer that has CANCEL_ON_SET",
                                         "it does not learn that the clock was set", true};
constexpr UnmodelledCall kHiddenTimer = {"a timer that this kernel does not show to Cleave",
                                         "it follows the true time", true};
constexpr int64_t kNeverExpires = kNeverSeconds * 1'000'000'000;

bool IsTime(const timespec& time) {
  return time.tv_sec >= 0 && time.tv_nsec >= 0 && time.tv_nsec < 1'000'000'000;
}

int64_t Bounded(const timespec& time) {
  return time.tv_sec < kNeverSeconds ? FromTimespec(time) : kNeverExpires;
}

bool HasEnded(const ScopedFd& process) {
  pollfd ended = {process.get(), POLLIN, 0};
  return poll(&ended, 1, 0) != 0;
}

/// The lines on a timer of timer_create; "" if the process has no such timer.
std::string PosixTimer(int proc, pid_t process, int id) {
  const std::string all = "\n" + ReadLongProcFile(proc, Format("{}/timers", process));
  const size_t begin = all.find(Format("\nID: {}\n", id));
  return begin == std::string::npos ? "" : all.substr(begin, all.find("\nID:", begin + 1) - begin);
}

}  // namespace

/// What the seven calls have in common.
struct ClockTimers::Request {
  Kind kind = Kind::kAlarm;
  int id = 0, flags = 0;
  bool sets = true;
  bool valid = true;  // Otherwise the kernel has an error for it.
  itimerspec setting = {};
  uint64_t old = 0;  // the address for the setting before
  int64_t unit = 1;  // of the fractions, in nanoseconds
};

std::vector<CallRule> ClockTimers::Rules() {
  const CallRule::Test real = {0, ~0u, ITIMER_REAL};
  return {{SYS_alarm},          {SYS_setitimer, {real}}, {SYS_getitimer, {real}},
          {SYS_timer_settime},  {SYS_timer_gettime},     {SYS_timerfd_settime},
          {SYS_timerfd_gettime}};
}

ClockTimers::Request ClockTimers::RequestOf(const HeldCall& call) {
  const int number = call.number(), first = static_cast<int>(call.argument(0));
  if (number == SYS_alarm) return {.setting = {{}, {static_cast<unsigned>(first), 0}}};
  const bool alarm = number == SYS_setitimer || number == SYS_getitimer;
  const bool posix = number == SYS_timer_settime || number == SYS_timer_gettime;
  Request request = {.kind = alarm ? Kind::kAlarm : (posix ? Kind::kPosix : Kind::kDescriptor),
                     .id = first,
                     .old = call.argument(1),
                     .unit = alarm ? 1000 : 1};
  if (number == SYS_getitimer || number == SYS_timer_gettime || number == SYS_timerfd_gettime) {
    request.sets = false;
    request.valid = request.old != 0;
    return request;
  }
  const uint64_t setting = call.argument(alarm ? 1 : 2);
  request.old = call.argument(alarm ? 2 : 3);
  request.flags = alarm ? 0 : static_cast<int>(call.argument(1));
  request.valid =
      (alarm && setting == 0) || call.Read(setting, &request.setting, sizeof(itimerspec));
  for (timespec* time : {&request.setting.it_value, &request.setting.it_interval}) {
    request.valid = request.valid && IsTime(*time) && time->tv_nsec * request.unit < 1'000'000'000;
    if (request.valid) time->tv_nsec *= request.unit;
  }
  constexpr int kKnownFlags = TFD_TIMER_ABSTIME | TFD_TIMER_CANCEL_ON_SET;
  if (!posix && (request.flags & ~kKnownFlags) != 0) request.valid = false;
  return request;
}

std::optional<clockid_t> ClockTimers::ClockOf(const Name& name) const {
  const auto [process, kind, id] = name;
  if (kind == Kind::kAlarm) return CLOCK_MONOTONIC;
  const long clock =
      kind == Kind::kPosix
          ? ProcField(PosixTimer(calls_.proc(), process, id), "ClockID:")
          : ProcField(ReadProcFile(calls_.proc(), Format("{}/fdinfo/{}", process, id)), "clockid:");
  return FollowsRate(static_cast<clockid_t>(clock)) ? std::optional<clockid_t>(clock)
                                                    : std::nullopt;
}

void ClockTimers::Answer(const HeldCall& call) {
  const Request request = RequestOf(call);
  const std::string status = ReadProcFile(calls_.proc(), Format("{}/status", call.thread()));
  const Name name = {static_cast<pid_t>(ProcField(status, "\nTgid:")), request.kind, request.id};
  const std::optional<clockid_t> clock = request.valid ? ClockOf(name) : std::nullopt;
  const pid_t process = std::get<0>(name);
  const bool shown =
      request.kind == Kind::kPosix   ? faccessat(calls_.proc(), "self/timers", F_OK, 0) == 0
      : request.kind == Kind::kAlarm ? OpenProcess(process).get() >= 0
                                     : !clock || CopyDescriptorOf(process, request.id).get() >= 0;
  if (!shown && call.Waits() && clock_.IsChanged()) calls_.Note(kHiddenTimer);
  if (!clock || !shown) return call.Continue();

  const std::lock_guard lock(mutex_);
  itimerspec old = Left(name);
  if (!call.Waits()) return;  // The kernel makes the call again after the signal.
  const int error = request.sets ? Set(name, *clock, request) : 0;
  if (call.number() == SYS_alarm) {
    // As the kernel rounds: a timer that runs has at least one second left.
    const int64_t left = FromTimespec(old.it_value);
    return call.Return(left == 0 ? 0 : std::max<int64_t>(1, (left + 500'000'000) / 1'000'000'000));
  }
  old.it_value.tv_nsec /= request.unit;
  old.it_interval.tv_nsec /= request.unit;
  const bool told = request.old == 0 || call.Write(request.old, &old, sizeof old);
  call.Return(told ? error : -EFAULT);
}

/// Moves a periodic timer on to its next time.
void ClockTimers::Advance(Timer& timer) const {
  const int64_t late = clock_.Shows(timer.clock) - timer.deadline;
  if (timer.interval == 0 || late < 0) return;
  timer.deadline += (late / timer.interval + 1) * timer.interval;
}

itimerspec ClockTimers::Left(const Name& name) {
  const auto found = timers_.find(name);
  if (found == timers_.end() || HasEnded(found->second.process)) return {};
  Timer& timer = found->second;
  if (std::get<Kind>(name) == Kind::kDescriptor) {
    if (!IsAsSet(name, timer)) return {};
    Advance(timer);
  }
  // Zero would say that it has expired.
  const int64_t left = std::max<int64_t>(timer.deadline - clock_.Shows(timer.clock), 1000);
  return {ToTimespec(timer.interval), ToTimespec(left)};
}

int ClockTimers::Set(const Name& name, clockid_t clock, const Request& request) {
  const auto [process, kind, id] = name;
  const int64_t value = Bounded(request.setting.it_value);
  const int64_t interval = Bounded(request.setting.it_interval);
  const bool absolute = (request.flags & TIMER_ABSTIME) != 0;
  Timer timer = {.process = OpenProcess(process),
                 .clock = absolute ? clock : CLOCK_MONOTONIC,
                 .interval = interval < kNeverExpires ? interval : 0,
                 .watches = absolute && kind == Kind::kDescriptor && IsWallClock(clock) &&
                            (request.flags & TFD_TIMER_CANCEL_ON_SET) != 0};
  if (value > 0) timer.deadline = absolute ? value : clock_.Shows(timer.clock) + value;
  timers_.erase(name);
  if (kind == Kind::kDescriptor && !SetInKernel(name, timer)) return -errno;
  if (value == 0) return 0;
  const bool sooner =
      IsEndedHere(name, timer) && clock_.Reaches(timer.clock, timer.deadline) < wakes_at_;
  timers_[name] = std::move(timer);
  if (sooner) alarm_.Ring();
  return 0;
}

/// No copy of the descriptor is kept, because it would keep the timer in the program's epoll sets.
bool ClockTimers::SetInKernel(const Name& name, Timer& timer) const {
  const int64_t now = TrueTime(CLOCK_MONOTONIC), rate = clock_.Lead().rate;
  timer.true_deadline = std::max(now + 1, clock_.Reaches(timer.clock, timer.deadline));
  if (timer.interval == 0) {
    // It must not expire early if the rate falls, so Run ends it in faster time.
    const int64_t left = timer.deadline - clock_.Shows(timer.clock);
    if (rate > 1) timer.true_deadline = std::max(timer.true_deadline, now + left);
  }
  timer.true_interval = (timer.interval + rate - 1) / rate;
  const itimerspec setting = {ToTimespec(timer.true_interval),
                              ToTimespec(timer.deadline == 0 ? 0 : timer.true_deadline - now)};
  const ScopedFd copy = CopyDescriptorOf(std::get<0>(name), std::get<2>(name));
  return syscall(SYS_timerfd_settime, copy.get(), 0, &setting, nullptr, 0, kPassMark) == 0;
}

/// False if it has expired. The program may also have closed it, and have a new one in its place,
/// which is then not set.
bool ClockTimers::IsAsSet(const Name& name, const Timer& timer) const {
  const ScopedFd copy = CopyDescriptorOf(std::get<0>(name), std::get<2>(name));
  itimerspec now = {};
  if (syscall(SYS_timerfd_gettime, copy.get(), &now, 0, 0, 0, kPassMark) < 0) return false;
  return FromTimespec(now.it_value) != 0 && FromTimespec(now.it_interval) == timer.true_interval;
}

void ClockTimers::Follow(bool was_set) {
  const std::lock_guard lock(mutex_);
  for (auto& [name, timer] : timers_) {
    if (std::get<Kind>(name) != Kind::kDescriptor) continue;
    if (HasEnded(timer.process) || !IsAsSet(name, timer)) continue;
    if (was_set && timer.watches) calls_.Note(kUnheardJump);
    // A new setting clears the ticks that the program has not read, so it then expires at once.
    const ScopedFd copy = CopyDescriptorOf(std::get<0>(name), std::get<2>(name));
    pollfd ticks = {copy.get(), POLLIN, 0};
    const bool unread = poll(&ticks, 1, 0) > 0;
    if (timer.true_deadline <= TrueTime(CLOCK_MONOTONIC)) Advance(timer);
    if (unread) timer.deadline -= timer.interval;
    SetInKernel(name, timer);
  }
  alarm_.Ring();
}

bool ClockTimers::IsEndedHere(const Name& name, const Timer& timer) const {
  return std::get<Kind>(name) != Kind::kDescriptor ||
         (timer.interval == 0 && clock_.Lead().rate > 1);
}

bool ClockTimers::Expire(const Name& name, Timer& timer) const {
  const auto [process, kind, id] = name;
  if (kind == Kind::kDescriptor) return IsAsSet(name, timer) && SetInKernel(name, timer);
  if (kind == Kind::kAlarm) {
    return syscall(SYS_pidfd_send_signal, timer.process.get(), SIGALRM, nullptr, 0) == 0;
  }
  // Its lines are like "signal: 14/00007f3c5d2e1000" and "notify: signal/tid.812".
  const std::string lines = PosixTimer(calls_.proc(), process, id);
  const size_t value = lines.find('/');
  if (value == std::string::npos) return false;
  if (lines.contains("notify: none")) return true;
  siginfo_t info = {};
  info.si_signo = static_cast<int>(ProcField(lines, "signal:"));
  info.si_code = SI_TIMER;
  info.si_timerid = id;
  info.si_value = std::bit_cast<sigval>(strtoull(lines.c_str() + value + 1, nullptr, 16));
  const long thread = ProcField(lines, "/tid.");
  // A timer has at most one signal in the queue.
  const std::string status =
      ReadLongProcFile(calls_.proc(), Format("{}/status", thread > 0 ? thread : process));
  const size_t pending = status.find(thread > 0 ? "\nSigPnd:" : "\nShdPnd:");
  if (pending == std::string::npos) return false;
  const uint64_t mask = strtoull(status.c_str() + pending + 8, nullptr, 16);
  if (timer.interval != 0 && (mask >> (info.si_signo - 1) & 1) != 0) return true;
  return (thread > 0 ? syscall(SYS_rt_tgsigqueueinfo, process, thread, info.si_signo, &info)
                     : syscall(SYS_rt_sigqueueinfo, process, info.si_signo, &info)) == 0;
}

void ClockTimers::Run() {
  // More signals than this would leave a program no time for anything else.
  constexpr int64_t kShortestPeriod = 1'000'000, kBetweenPurges = 1'000'000'000;
  for (;;) {
    std::unique_lock lock(mutex_);
    const uint32_t rings = alarm_.rings();
    const int64_t now = TrueTime(CLOCK_MONOTONIC);
    int64_t next = now + kBetweenPurges;
    for (auto one = timers_.begin(); one != timers_.end();) {
      auto& [name, timer] = *one;
      bool goes_on = !HasEnded(timer.process);
      if (goes_on && IsEndedHere(name, timer)) {
        int64_t earliest = now;
        if (clock_.Shows(timer.clock) >= timer.deadline) {
          goes_on = Expire(name, timer) && timer.interval != 0;
          Advance(timer);
          earliest += std::min(timer.interval, kShortestPeriod);
        }
        const int64_t due = std::max(earliest, clock_.Reaches(timer.clock, timer.deadline));
        if (goes_on) next = std::min(next, due);
      }
      one = goes_on ? std::next(one) : timers_.erase(one);
    }
    wakes_at_ = next;
    lock.unlock();
    alarm_.Await(rings, next);
  }
}

}  // namespace cleave

#endif
