// Turns every exit of a server that nobody asked for, and every failure in its logs, into an event
// of the history. docs/reference/runs.md has the rules and the members of the event.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <optional>
#include <set>

#include "harness/history/event.h"
#include "harness/run/faults/nemesis_driver.h"
#include "harness/run/nodes/crash_evidence.h"
#include "harness/run/nodes/server_excuses.h"
#include "harness/run/nodes/server_logs.h"
#include "harness/run/target.h"

namespace cleave {

class CrashWatch : public NodeWatcher {
 public:
  /// `record` gets the value of each event. `nemesis` may be nullptr. `disk` is the directory of
  /// the run; "" if the servers run on other machines.
  CrashWatch(Target& target, const NemesisDriver* nemesis, std::function<void(Json)> record,
             std::filesystem::path disk = {})
      : target_(target), nemesis_(nemesis), record_(std::move(record)), disk_(std::move(disk)) {}

  /// Hears of each start of a server. May be empty.
  std::function<void(const Node&, const Program&)> at_start;

  void Starts(const Node& node, const Program& program) override;
  void Ended(const Node& node, ServerExit exit, bool asked) override;
  /// Call it at every event of the nemesis. It records nothing.
  void NoteFaults();
  /// Searches the new lines of the logs. Call it several times a second.
  void ReadLogs();
  /// The node's server has shown that it works, so a crash in this life is none at its start.
  void Served(const Node& node);
  /// Takes an operation that was sent to this node. An ok counts as Served, unless the server has
  /// not been asked anything since its start.
  void TakeOperation(const Node& node, const Event& event);
  /// Whether the last server that ended on the node crashed soon after its start, and never served.
  bool LastStartCrashed(const Node& node) const;
  /// Whether the node is down because of that.
  bool CrashedAtStart(const Node& node) const;
  /// Whether it has done so at each of its last starts, and for some seconds.
  bool DiesAtEveryStart(const Node& node,
                        std::chrono::nanoseconds least = std::chrono::seconds(5)) const;
  /// The store's conditions have changed, so the crashes so far say nothing about the next start.
  void ForgetCrashes() { streaks_.clear(); }
  /// Looks at the disk: see LackOfRoom. Once it has been full, the answer stays.
  const std::string& FullDisk(bool server_complains = false);
  /// Starts the servers again that ended because of an EINTR that Cleave has caused.
  void RestartInterrupted(const asio::any_io_executor& executor, Cluster& cluster);

 private:
  /// One start of a server.
  struct Life {
    Program program;
    std::chrono::steady_clock::time_point began = std::chrono::steady_clock::now();
    uint64_t log_begins = 0;     // in the program's log
    uint64_t backtraces = 0;     // the size of kBacktracesFile
    uint64_t workers_read = 0;   // bytes of that file
    uint64_t interruptions = 0;  // the size of kInterruptedCallsFile
    ServerLogs logs;
    /// A memory error of another process than the first, and when it was noticed.
    std::optional<WorkerCrash> worker;
    std::chrono::steady_clock::time_point worker_noticed;
    ServerExcuses excuses;
    std::set<std::string> logged;  // the faults of the failures in its logs; "": none
    bool memory_error = false;     // its logs have reported one
    bool aborted_first = false;    // before any memory error, they have reported an abort
    bool asked = false, served = false;
  };
  /// Crashes at consecutive starts.
  struct Streak {
    int count = 0;
    std::chrono::steady_clock::time_point first = {}, last = {};
  };

  void ReadLogs(const Node& node, Life& life, bool ended);
  void TakeLine(const Node& node, Life& life, const ServerLogLine& line);
  /// Sets Life::worker.
  static void LookForWorkerCrash(const Node& node, Life& life);
  void RecordWorkerCrash(const Node& node, Life& life);
  /// The fault that excuses this ending now; "" if there is none.
  std::string FaultBehind(const Node& node, const Life& life, ExitKind ending) const;
  const char* CauseOf(const Node& node, const Life& life, ServerExit exit, ExitKind ending) const;
  /// The cause of an end that the store would be blamed for: "environment", "interrupted" or
  /// "crash".
  const char* WhoElse(const Node& node, const Life& life, ExitKind ending,
                      const std::string& words);
  /// `line` is where a log reports the failure; nullptr if none does.
  void Record(const Node& node, const char* cause, const std::string& fault, ExitKind ending,
              Json event, const ServerLogLine* line = nullptr) const;

  Target& target_;
  const NemesisDriver* nemesis_;
  std::function<void(Json)> record_;
  const std::filesystem::path disk_, data_ = disk_ / "nodes";  // mounted from the data folder
  std::string full_disk_;
  std::set<const Node*> interrupted_;
  std::map<const Node*, Life> lives_;
  std::map<const Node*, Streak> streaks_;
};

}  // namespace cleave
