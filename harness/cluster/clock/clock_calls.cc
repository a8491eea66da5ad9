// The system calls that read a node's clocks or wait for them: see node_calls.h.
#include "harness/cluster/calls/node_calls.h"

#ifdef __x86_64__

#include <sys/syscall.h>
#include <sys/time.h>

#include <thread>

#include "harness/cluster/clock/clock_waits.h"
#include "harness/cluster/clock/replace_vdso.h"
#include "harness/cluster/clock/watch_programs.h"

namespace cleave {
namespace {

constexpr UnmodelledCall kAdjtimex = {"adjtimex under clock skew", "it reports the true time",
                                      true};

void AnswerClockRead(const NodeClock& clock, const HeldCall& call) {
  const bool any_clock = call.number() == SYS_clock_gettime;
  const auto id = any_clock ? static_cast<clockid_t>(call.argument(0)) : CLOCK_REALTIME;
  if (!clock.IsChanged()) return call.Continue();
  timespec time = ToTimespec(clock.Shows(id));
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

/// The launcher keeps it until its end.
struct LaunchersClock {
  LaunchersClock(const std::string& file, NodeCalls& calls)
      : clock(file),
        timers(clock, calls),
        sleeps(clock, calls),
        waits(clock, calls, timers, sleeps) {}

  NodeClock clock;
  ClockTimers timers;
  SleepWatch sleeps;
  ClockWaits waits;
};

}  // namespace

void AnswerClockCalls(const std::string& clock_file, NodeCalls& calls) {
  const auto own = std::make_shared<LaunchersClock>(clock_file, calls);
  for (const CallRule& rule : ClockWaits::Rules()) {
    calls.On(rule, [own, at = rule.pointer](const HeldCall& call) { own->waits.Answer(call, at); });
  }
  for (const CallRule& rule : ClockTimers::Rules()) {
    calls.On(rule, [own](const HeldCall& call) { own->timers.Answer(call); });
  }
  calls.Beside([own] { own->waits.FollowChanges(); });
  calls.Beside([own] { own->timers.Run(); });
  calls.Beside([own] { own->sleeps.Run(); });

  const auto read = [own](const HeldCall& call) { AnswerClockRead(own->clock, call); };
  for (const uint32_t id : {CLOCK_REALTIME, CLOCK_REALTIME_COARSE, CLOCK_TAI, CLOCK_MONOTONIC,
                            CLOCK_MONOTONIC_COARSE, CLOCK_MONOTONIC_RAW, CLOCK_BOOTTIME}) {
    calls.On({SYS_clock_gettime, {{0, ~0u, id}, {1, 7, TrueTimeRoom::kMark, false}}, 1}, read);
  }
  calls.On({SYS_gettimeofday, {}, 0}, read);
  calls.On({SYS_time}, read);

  for (const int number : {SYS_adjtimex, SYS_clock_adjtime}) {
    calls.On({number}, [own, &calls](const HeldCall& call) {
      if (own->clock.IsChanged()) calls.Note(kAdjtimex);
      call.Continue();
    });
  }
  for (const int number : {SYS_execve, SYS_execveat}) {
    calls.On({number}, [own](const HeldCall& call) {
      const auto give_clock = [own](TracedProcess& program) {
        ReplaceVdso(program, own->clock);
        own->sleeps.Executed(program.pid());
      };
      // It takes long on a slow disk, and the calls of other programs must not wait for it.
      std::thread([=] { WatchProgram(call, give_clock); }).detach();
    });
  }
}

}  // namespace cleave

#else

void cleave::AnswerClockCalls(const std::string&, NodeCalls&) { ThrowErrno("clocks", ENOSYS); }

#endif
