// The system calls that read a node's wall clock or wait for it: see node_calls.h.
#include "harness/cluster/calls/node_calls.h"

#ifdef __x86_64__

#include <linux/futex.h>
#include <sys/syscall.h>
#include <sys/time.h>

#include "harness/cluster/clock/clock_waits.h"
#include "harness/cluster/clock/replace_vdso.h"
#include "harness/cluster/clock/watch_programs.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kAdjtimex = {"adjtimex under clock skew", "it reports the true time",
                                      true};
constexpr int kFutexWaitv = 449, kFutexWait = 455;  // older headers lack them

void AnswerClockRead(const NodeClock& clock, const HeldCall& call) {
  const ClockShift shift = clock.Get();
  if (!IsSkewed(shift)) return call.Continue();
  const bool any_clock = call.number() == SYS_clock_gettime;
  const int64_t now =
      TrueTime(any_clock ? static_cast<clockid_t>(call.argument(0)) : CLOCK_REALTIME);
  timespec time = ToTimespec(now + OffsetAt(shift, now));
  if (!call.Waits()) return;  // its memory may serve another purpose by now
  const auto put = [&](int argument, const auto& value) {
    return call.argument(argument) == 0 ||
           call.Write(call.argument(argument), &value, sizeof value);
  };
  if (any_clock) return call.Return(put(1, time) ? 0 : -EFAULT);
  if (call.number() == SYS_time) return call.Return(put(0, time.tv_sec) ? time.tv_sec : -EFAULT);
  struct timezone zone = {};
  syscall(SYS_gettimeofday, nullptr, &zone);
  time.tv_nsec /= 1000;
  call.Return(put(0, time) && put(1, zone) ? 0 : -EFAULT);
}

/// The calls with a deadline on the wall clock. `pointer` is the argument that has it.
std::vector<CallRule> AbsoluteWaitRules() {
  constexpr uint32_t kCommand = ~static_cast<uint32_t>(FUTEX_PRIVATE_FLAG);
  const CallRule::Test absolute = {1, TIMER_ABSTIME, TIMER_ABSTIME};
  return {
      {SYS_futex,
       {{1, FUTEX_CLOCK_REALTIME, FUTEX_CLOCK_REALTIME},
        {1, kCommand, FUTEX_WAIT | FUTEX_CLOCK_REALTIME, false}},  // its time is relative
       3},
      {SYS_futex, {{1, kCommand, FUTEX_LOCK_PI}}, 3},
      {kFutexWaitv, {{4, ~0u, CLOCK_REALTIME}}, 3},
      {kFutexWait, {{5, ~0u, CLOCK_REALTIME}}, 4},
      {SYS_clock_nanosleep, {{0, ~0u, CLOCK_REALTIME}, absolute}, 2},
      {SYS_clock_nanosleep, {{0, ~0u, CLOCK_TAI}, absolute}, 2},
      {SYS_mq_timedsend, {}, 4},
      {SYS_mq_timedreceive, {}, 4},
      {SYS_timerfd_settime, {absolute}, 2},
      {SYS_timer_settime, {absolute}, 2},
  };
}

}  // namespace

void AnswerClockCalls(const std::string& clock_file, NodeCalls& calls) {
  const auto clock = std::make_shared<NodeClock>(clock_file);
  const auto waits = std::make_shared<ClockWaits>(*clock, calls);
  for (const CallRule& rule : AbsoluteWaitRules()) {
    calls.On(rule, [waits, at = rule.pointer](const HeldCall& call) { waits->Answer(call, at); });
  }
  calls.Beside([waits] { waits->FollowChanges(); });

  const auto read = [clock](const HeldCall& call) { AnswerClockRead(*clock, call); };
  for (const uint32_t id : {CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_TAI}) {
    calls.On({SYS_clock_gettime, {{0, ~0u, id}, {1, 7, TrueTimeRoom::kMark, false}}, 1}, read);
  }
  calls.On({SYS_gettimeofday, {}, 0}, read);
  calls.On({SYS_time}, read);

  for (const int number : {SYS_adjtimex, SYS_clock_adjtime}) {
    calls.On({number}, [clock, &calls](const HeldCall& call) {
      if (IsSkewed(clock->Get())) calls.Note(kAdjtimex);
      call.Continue();
    });
  }
  for (const int number : {SYS_execve, SYS_execveat}) {
    calls.On({number}, [clock](const HeldCall& call) {
      WatchProgram(call, [&](TracedProcess& program) { ReplaceVdso(program, *clock); });
    });
  }
}

}  // namespace cleave

#else

void cleave::AnswerClockCalls(const std::string&, NodeCalls&) { ThrowErrno("clocks", ENOSYS); }

#endif
