// Turns every exit of a server that nobody asked for, and every failure in its logs, into an event
// of the history. docs/verdicts.md has the rules and the members of the event.
#pragma once

#include <chrono>
#include <functional>
#include <map>

#include "harness/run/nemesis_driver.h"
#include "harness/run/target.h"

namespace cleave {

class CrashWatch : public NodeWatcher {
 public:
  /// `record` gets the value of each event. `nemesis` may be nullptr.
  CrashWatch(const Target& target, const NemesisDriver* nemesis, std::function<void(Json)> record)
      : target_(target), nemesis_(nemesis), record_(std::move(record)) {}

  void Starts(const Node& node, const Program& program) override;
  void Ended(const Node& node, ServerExit exit, bool asked) override;
  /// Call it at every event of the nemesis. It records nothing.
  void NoteFaults();
  /// Searches the new lines of the logs. Call it several times a second.
  void ReadLogs();

 private:
  /// One start of a server.
  struct Life {
    Program program;
    uint64_t log_begins = 0;                         // in the program's log
    std::map<std::filesystem::path, uint64_t> read;  // bytes of each log
    std::string fault;                               // the last one that may end it
    std::chrono::steady_clock::time_point struck;    // when that was last in force
    std::optional<std::string> logged;               // the fault of its last failure in a log
  };

  void ReadLogs(const Node& node, Life& life, bool ended);
  void Record(const Node& node, const char* cause, const Life& life, Json event) const;
  const char* CauseOf(const Node& node, const Life& life, ServerExit exit) const;

  const Target& target_;
  const NemesisDriver* nemesis_;
  std::function<void(Json)> record_;
  std::map<const Node*, Life> lives_;
};

}  // namespace cleave
