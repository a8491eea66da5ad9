// Finds the threads of the programs that this launcher has started, and of all their descendants.
#pragma once

#include <sys/types.h>

#include <map>
#include <vector>

#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/clock/node_clock.h"

namespace cleave {

class NodeThreads {
 public:
  NodeThreads(const NodeClock& clock, const NodeCalls& calls) : clock_(clock), calls_(calls) {}

  /// Returns whether the lists may have changed. It is cheap while no thread begins anywhere.
  bool Refresh();
  /// The process has begun another program.
  void Forget(pid_t process);

  /// The threads that read the node's clock, each with its process.
  const std::map<pid_t, pid_t>& following() const { return following_; }
  /// The living processes that have read the true time for longer than a start takes.
  std::vector<pid_t> Unreached() const;

 private:
  enum class Kind : uint8_t { kForeign, kParent, kFollows, kKeepsTrueTime };
  struct Process {
    Kind kind = Kind::kForeign;
    int64_t since = 0;  // true monotonic time
  };

  Kind KindOf(pid_t process);

  const NodeClock& clock_;
  const NodeCalls& calls_;
  std::string newest_;  // the last id that the kernel had given out
  std::map<pid_t, Process> processes_;
  std::map<pid_t, pid_t> following_;
};

}  // namespace cleave
