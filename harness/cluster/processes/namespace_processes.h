// The processes of a pid namespace, as /proc shows them to the controller.
#pragma once

#include <sys/types.h>

#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

/// Every process in this pid namespace, ascending. The number is that of /proc/PID/ns/pid.
std::vector<pid_t> ProcessesIn(ino_t pid_namespace);

/// Every process that /proc shows, ascending.
std::vector<pid_t> AllProcesses();

/// A part of /proc/PID/stat.
struct ProcessStat {
  char state;
  std::chrono::nanoseconds used;  // time on a processor
  uint64_t memory;                // bytes in RAM
  pid_t parent;
  int threads;
  int64_t started;  // clock ticks after boot; tells a process from a later one with its pid
};
/// Nothing if the process is gone.
std::optional<ProcessStat> StatOf(pid_t pid);

/// Every process in the pid namespace whose first process is `init`, without `init` itself,
/// ascending. A process is T only when all its threads are. Empty when the namespace is gone.
std::vector<ProcessState> NamespaceProcesses(pid_t init);
std::vector<ProcessState> StatesOfProcesses(const std::vector<pid_t>& pids);

/// Sends SIGSTOP to all of them, and to processes that they start meanwhile, until all are T.
/// Throws std::runtime_error when `deadline` passes first.
void StopNamespace(pid_t init, std::chrono::milliseconds deadline);
void StopProcesses(const std::function<std::vector<pid_t>()>& list,
                   std::chrono::milliseconds deadline);

/// Sends SIGCONT to all of them.
void ContinueNamespace(pid_t init);

}  // namespace cleave
