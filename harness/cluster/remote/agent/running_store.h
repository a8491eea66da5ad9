// The processes of a store that Cleave did not start, found by the cluster file's "running".
//
// Invariant: a process is known by its pid and its start time, so a stranger that gets the same pid
// is never taken for the store.
#pragma once

#include <sys/types.h>

#include <map>
#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/base/safety_answer.h"
#include "harness/base/status.h"

namespace cleave {

class AdoptedStore {
 public:
  /// `description` is "running", or what Describe has returned.
  explicit AdoptedStore(Json description);
  Json Describe() const;

  /// The live processes, parents before their children.
  std::vector<pid_t> Pids();
  /// Says that the present processes are the store. From now on, a new number in the pid file
  /// counts only if its process has started since and runs the same program, or serves the port.
  void Confirm();
  /// Whether a process that Pids has listed still lives.
  bool Lives(pid_t pid) const;
  /// Whether Launch can work.
  Status CheckCanStart() const;
  /// Whether logind would kill a store that Launch starts, when the agent's login ends.
  SafetyAnswer DiesWithLogin() const;
  /// Runs the start command, detached from the agent. Does not wait.
  void Launch() const;

 private:
  std::vector<pid_t> Named() const;

  Json description_;
  std::map<pid_t, int64_t> known_;  // with their start times
};

/// For the UndoJournal. They take a description. RestartStore also reads "ending": the pids that
/// were told to end. Without them, the start command may be at work already.
std::string ContinueStore(const Json& description);
std::string RestartStore(const Json& description);

}  // namespace cleave
