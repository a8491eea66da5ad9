// Limits the processor time of a node without root, as cpulimit(1) does: stops and continues its
// processes in a short rhythm. With a limit of 20 % they run for 20 ms, then stand still for 80 ms.
// That is also what the kernel's own limit (cpu.max) does to a busy group.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <condition_variable>
#include <functional>
#include <map>
#include <mutex>
#include <thread>

#include "harness/base/scoped_fd.h"
#include "harness/run/cluster.h"

namespace cleave {

class ProcessorLimit {
 public:
  using Clock = std::chrono::steady_clock;

  /// `share` is between 0 and 1. The rhythm has a thread of its own.
  explicit ProcessorLimit(double share);
  /// Lets the processes run, unless they are held.
  ~ProcessorLimit();
  ProcessorLimit(const ProcessorLimit&) = delete;
  ProcessorLimit& operator=(const ProcessorLimit&) = delete;

  /// From now on limits the processes in the pid namespace of which `init` is the first one, and
  /// not `init` itself.
  void Follow(pid_t init);
  /// The same for the processes that `list` returns. One thread at a time calls it.
  void Follow(std::function<std::vector<pid_t>()> list);
  /// While somebody else keeps the processes stopped, the rhythm sends them nothing.
  void Hold(bool held);
  ProcessorUse Measure() const;

 private:
  void Run();
  /// Returns the moment at which half of the processes had the signal.
  Clock::time_point Send(int signal);
  /// Waits, and looks in between whether the processes can run. Returns false at the end.
  bool Wait(Clock::time_point until);
  void Look();
  void NoteUse();
  std::vector<pid_t> Processes() const;

  const double share_;
  const Clock::time_point begin_ = Clock::now();
  mutable std::mutex mutex_;  // guards everything below
  std::condition_variable ended_changed_;
  bool ended_ = false, held_ = false;
  std::function<std::vector<pid_t>()> list_;
  pid_t init_ = 0;
  ScopedFd namespace_;  // keeps the namespace's number from being given to another one
  ino_t number_ = 0;
  std::map<pid_t, std::chrono::nanoseconds> used_before_;
  Clock::time_point next_look_ = begin_;
  int looks_ = 0, could_run_ = 0;
  std::thread thread_;
};

}  // namespace cleave
