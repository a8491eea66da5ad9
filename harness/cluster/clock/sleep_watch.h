// Ends the timed waits of a node's threads when the node's clock says so. x86-64 only.
//
// The rate is never below 1, so the kernel's own timeout can only come too late. The watch finds
// sleeping threads in /proc, interrupts each at its time by ptrace, and gives its call the result
// of a timeout. It need not hold the calls, which would cost a busy server much of its throughput.
// A length counts from the moment at which the watch first sees the wait, so no wait ends early.
#pragma once

#include <map>
#include <mutex>
#include <set>

#include "harness/cluster/clock/node_threads.h"
#include "harness/cluster/clock/timed_wait.h"

namespace cleave {

/// Times are on the true monotonic clock. All but Run may be called on any thread.
class SleepWatch {
 public:
  SleepWatch(NodeClock& clock, NodeCalls& calls)
      : clock_(clock), calls_(calls), threads_(clock, calls) {}

  [[noreturn]] void Run();
  /// The thread is about to wait until this time on the clock.
  void Expect(pid_t thread, clockid_t clock, int64_t deadline);
  /// The process has begun another program.
  void Executed(pid_t process);
  /// The clock was changed.
  void Wake() { alarm_.Ring(); }

 private:
  struct Sleep {
    BlockedCall call;
    TimedWait wait;    // with a deadline
    int64_t earliest;  // see Earliest
  };
  struct Thread {
    int64_t switches = -1;  // The thread has not run while this number stays the same.
    std::optional<Sleep> sleep = {};
    int64_t look_at = INT64_MAX;        // a look apart from those at all threads
    int64_t patience = 0;               // if it is not asleep then, the time until the next one
    int64_t unknown_since = INT64_MAX;  // It is in a call whose timeout nobody can tell.
  };
  struct Interrupted {
    Sleep sleep;
    long sleeps;  // how often the thread had fallen asleep before
    int64_t since;
  };

  int64_t Round();
  void Look(pid_t id, Thread& thread);
  int64_t Due(const Sleep& sleep) const;
  int64_t Earliest(clockid_t clock, int64_t deadline) const;
  void Interrupt(pid_t id, Thread& thread);
  void Release(pid_t id, int status, const Interrupted& interrupted);
  void NameUnreached(pid_t id, std::string_view why);

  NodeClock& clock_;
  NodeCalls& calls_;
  NodeThreads threads_;
  TrueAlarm alarm_;
  std::map<pid_t, Thread> watched_;
  std::map<pid_t, Interrupted> interrupted_;
  std::set<std::string> named_;
  int64_t next_scan_ = 0, rate_ = 1;

  std::mutex mutex_;  // of all below
  std::map<pid_t, int64_t> expected_;
  std::vector<pid_t> executed_;
  int64_t wakes_at_ = INT64_MAX;
};

}  // namespace cleave
