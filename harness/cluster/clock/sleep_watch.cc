// See sleep_watch.h, and ptrace(2) for the kinds of stops.
#include "harness/cluster/clock/sleep_watch.h"

#ifdef __x86_64__

#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/user.h>
#include <sys/wait.h>

#include <algorithm>

#include "harness/base/format.h"
#include "harness/cluster/calls/repeat_call.h"

namespace cleave {
namespace {

constexpr int64_t kSoon = 100'000, kShortestWait = 1'000'000;
/// At the normal rate, a look at all threads only notes since when they sleep.
constexpr int64_t kSlowScan = 100'000'000, kFastScan = 2'000'000, kScanInNodesTime = 20'000'000;
/// After some work, the watch rests so many times as long.
constexpr int64_t kRestAfterSlowScan = 200, kRestAfterFastScan = 10, kRestAfterRound = 3;

int64_t SteadyNow() { return TrueTime(CLOCK_MONOTONIC); }
int64_t OwnWork() { return TrueTime(CLOCK_THREAD_CPUTIME_ID); }

std::string StatusOfThread(int proc, pid_t thread) {
  return ReadLongProcFile(proc, Format("{}/status", thread));
}

long SleepsIn(const std::string& status) { return ProcField(status, "\nvoluntary_ctxt_switches:"); }

/// How often the thread was given a processor. Not every kernel has the file that is cheap to read.
int64_t SwitchesOf(int proc, pid_t thread) {
  const std::string counts = ReadProcFile(proc, Format("{}/schedstat", thread));
  const int64_t switches = atoll(counts.c_str() + (counts.rfind(' ') + 1));
  return switches > 0 ? switches : SleepsIn(StatusOfThread(proc, thread));
}

bool HasSamePlace(const BlockedCall& a, const BlockedCall& b) {
  return a.instruction == b.instruction && std::ranges::equal(a.arguments, b.arguments);
}

}  // namespace

/// A program that polls every few milliseconds would otherwise take a whole processor.
int64_t SleepWatch::Earliest(clockid_t clock, int64_t deadline) const {
  return SteadyNow() + std::clamp<int64_t>(deadline - clock_.Shows(clock), 0, kShortestWait);
}

int64_t SleepWatch::Due(const Sleep& sleep) const {
  return std::max(sleep.earliest, clock_.Reaches(*sleep.wait.clock, sleep.wait.time));
}

void SleepWatch::Expect(pid_t thread, clockid_t clock, int64_t deadline) {
  const int64_t due = std::max(Earliest(clock, deadline), clock_.Reaches(clock, deadline));
  const std::lock_guard lock(mutex_);
  expected_[thread] = due;
  if (due >= wakes_at_) return;
  wakes_at_ = due;
  alarm_.Ring();
}

void SleepWatch::Executed(pid_t process) {
  const std::lock_guard lock(mutex_);
  executed_.push_back(process);
}

void SleepWatch::NameUnreached(pid_t id, std::string_view why) {
  if (rate_ == 1) return;
  std::string name = ReadProcFile(calls_.proc(), Format("{}/comm", id));
  if (name.empty()) return;  // It has ended.
  name.pop_back();
  const std::string line = Format("{} ({})\n", name, why);
  if (named_.insert(line).second) calls_.Append(kUnreachedFile, line);
}

void SleepWatch::Look(pid_t id, Thread& thread) {
  const int64_t switches = SwitchesOf(calls_.proc(), id);
  if (switches == thread.switches) {
    constexpr int64_t kHarmlessWait = 2'000'000'000;
    if (thread.unknown_since < SteadyNow() - kHarmlessWait) {
      NameUnreached(id, "it was stopped in a wait that Cleave had not seen yet");
    }
    return;
  }
  thread.unknown_since = INT64_MAX;
  const std::optional<BlockedCall> call = ReadBlockedCall(calls_.proc(), std::to_string(id), 1);
  thread.switches = call ? switches : -1;
  if (!call) return;
  // After a pause, the kernel continues some calls under this number, with their old deadline.
  if (call->number == SYS_restart_syscall) {
    if (thread.sleep && HasSamePlace(*call, thread.sleep->call)) return;
    thread.sleep.reset();
    thread.unknown_since = SteadyNow();
    return;
  }
  thread.sleep.reset();
  std::optional<TimedWait> wait = TimeoutOf(calls_.proc(), threads_.following().at(id), *call);
  if (!wait) return;
  if (!wait->clock) {
    wait->clock = CLOCK_MONOTONIC;
    wait->time += clock_.Shows(CLOCK_MONOTONIC);
  }
  thread.sleep = {*call, *wait, Earliest(*wait->clock, wait->time)};
}

void SleepWatch::Interrupt(pid_t id, Thread& thread) {
  const std::string status = StatusOfThread(calls_.proc(), id);
  const int64_t switches = thread.switches;
  Look(id, thread);
  if (!thread.sleep || thread.switches != switches) return;
  // A paused thread is left alone, so that it stays in the state that proves the pause.
  if (status.contains("\nState:\tS") && ptrace(PTRACE_SEIZE, id, nullptr, nullptr) == 0) {
    ptrace(PTRACE_INTERRUPT, id, nullptr, nullptr);
    interrupted_[id] = {*thread.sleep, SleepsIn(status), SteadyNow()};
    thread = {};
    return;
  }
  const long tracer = ProcField(status, "\nTracerPid:");
  if (tracer > 0 && !IsOwnThread(tracer)) NameUnreached(id, "another program traces it");
  thread.sleep->earliest = SteadyNow() + 5 * kShortestWait;
}

void SleepWatch::Release(pid_t id, int status, const Interrupted& interrupted) {
  user_regs_struct registers = {};
  ptrace(PTRACE_GETREGS, id, nullptr, &registers);
  const BlockedCall call = {
      static_cast<long>(registers.orig_rax),
      {registers.rdi, registers.rsi, registers.rdx, registers.r10, registers.r8, registers.r9},
      registers.rip};
  const auto result = static_cast<int64_t>(registers.rax);
  const bool unfinished = call.number >= 0 && (result == -EINTR || IsRestart(result));
  // The thread may have woken up just before the interrupt, and begun another wait.
  const bool timed_out = unfinished && status >> 8 == kInterruptStop &&
                         HasSamePlace(call, interrupted.sleep.call) &&
                         SleepsIn(StatusOfThread(calls_.proc(), id)) == interrupted.sleeps + 1;
  const TimedWait& wait = interrupted.sleep.wait;
  if (timed_out) {
    constexpr timespec kZero = {};
    const bool ends_by_itself =
        wait.countdown != 0 && WriteMemoryOf(id, wait.countdown, &kZero, sizeof kZero);
    if (!ends_by_itself) registers.rax = wait.result;
    clock_.CountEndedWait();
  } else if (unfinished && (result == -EINTR || result == kRestartSaved) &&
             call.number != SYS_restart_syscall) {
    // The program must not notice the interrupt, and the watch must recognise the call again.
    registers.rax = kRestartUnlessHandled;
  }
  ptrace(PTRACE_SETREGS, id, nullptr, &registers);
  const long signal = status >> 16 == 0 ? WSTOPSIG(status) : 0;
  const Sleep sleep = interrupted.sleep;  // `interrupted` may be erased below.
  // It fails if the thread was killed meanwhile. Its tracer must then reap it.
  if (ptrace(PTRACE_DETACH, id, nullptr, signal) == 0) interrupted_.erase(id);
  // Most threads soon wait again, and the length of that wait counts from the next look.
  if (!watched_.contains(id)) return;
  watched_[id] = {.look_at = SteadyNow() + kSoon, .patience = kSoon};
  if (!timed_out) watched_[id].sleep = sleep;  // The kernel may continue it.
}

/// Returns the time of the next round.
int64_t SleepWatch::Round() {
  int status = 0;
  for (pid_t id = 0; (id = waitpid(-1, &status, __WALL | __WNOTHREAD | WNOHANG)) > 0;) {
    WIFSTOPPED(status) ? Release(id, status, interrupted_[id]) : void(interrupted_.erase(id));
  }
  std::unique_lock lock(mutex_);
  const std::map<pid_t, int64_t> expected = std::exchange(expected_, {});
  for (const pid_t process : std::exchange(executed_, {})) threads_.Forget(process);
  wakes_at_ = 0;
  lock.unlock();

  const int64_t now = SteadyNow(), worked = OwnWork();
  const ClockLead lead = clock_.Lead();
  const bool scans = std::exchange(rate_, lead.rate) != lead.rate || now >= next_scan_;
  const auto is_new = [this](const auto& one) { return !watched_.contains(one.first); };
  if ((scans || std::ranges::any_of(expected, is_new)) && threads_.Refresh()) {
    std::erase_if(watched_,
                  [this](auto& one) { return !threads_.following().contains(one.first); });
    for (const auto& [id, process] : threads_.following()) watched_.try_emplace(id);
  }
  for (const auto& [id, due] : expected) {
    if (watched_.contains(id)) watched_[id] = {.look_at = due, .patience = kSoon};
  }
  for (auto& [id, thread] : watched_) {
    if ((!scans && now < thread.look_at) || interrupted_.contains(id)) continue;
    Look(id, thread);
    if (now < thread.look_at) continue;
    const bool again = thread.switches < 0 && thread.patience < kSlowScan;
    thread.look_at = again ? now + (thread.patience *= 2) : INT64_MAX;
  }
  if (scans) {
    const int64_t cost = OwnWork() - worked;
    next_scan_ =
        now + (rate_ == 1
                   ? std::max(kSlowScan, cost * kRestAfterSlowScan)
                   : std::max({kFastScan, kScanInNodesTime / rate_, cost * kRestAfterFastScan}));
    for (const pid_t id : threads_.Unreached()) NameUnreached(id, "it reads the true time");
  }

  int64_t next = next_scan_;
  for (auto& [id, thread] : watched_) {
    const auto sleeps = [&] { return lead.lead > 0 && thread.sleep && thread.switches >= 0; };
    if (sleeps() && Due(*thread.sleep) <= SteadyNow()) Interrupt(id, thread);
    next = std::min({next, thread.look_at, sleeps() ? Due(*thread.sleep) : INT64_MAX});
  }
  // A thread that was not asleep after all may take long to stop, as on a stalled disk.
  for (const auto& [id, one] : interrupted_) {
    next = std::min(next, SteadyNow() + std::min((SteadyNow() - one.since) / 4, kFastScan));
  }
  return next;
}

void SleepWatch::Run() {
  prctl(PR_SET_TIMERSLACK, 1);
  for (;;) {
    const int64_t worked = OwnWork();
    const uint32_t rings = alarm_.rings();
    int64_t next = Round();
    // Interrupted threads stand still until the next round.
    const int64_t rest = (OwnWork() - worked) * (interrupted_.empty() ? kRestAfterRound : 0);
    TrueAlarm().Await(0, SteadyNow() + std::clamp(rest, kSoon / 2, 10 * kShortestWait));
    std::unique_lock lock(mutex_);
    for (const auto& [id, due] : expected_) next = std::min(next, due);
    wakes_at_ = next;
    lock.unlock();
    alarm_.Await(rings, next);
  }
}

}  // namespace cleave

#endif
