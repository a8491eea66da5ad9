// Interprets the answers of the probe "leader". If the file has "consensus_terms", each change of
// a node's term or role becomes an event of the history:
//
//   term  {"node": "n2", "term": 7, "leads": true}
//   term  {"node": "n2", "new-disk": true}: the node has been replaced, and may have voted before
//   term  {"node": "n2", "restarted": true}: it may have forgotten a term in which it did not lead
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "harness/run/nodes/command.h"
#include "harness/run/target.h"

namespace cleave {

class LeaderProbe {
 public:
  using Ask = std::function<asio::awaitable<CommandResult>(const Node& node)>;

  explicit LeaderProbe(Ask ask) : ask_(std::move(ask)) {}

  void RecordTerms(RunNotes notes) { notes_ = std::move(notes); }
  void NoteNewDisk(const Node& node) const;
  void NoteRestart(const Node& node);

  /// Asks all nodes. Among those whose command succeeds, the one with the highest term leads.
  asio::awaitable<std::optional<std::string>> Leader(Cluster& cluster);
  asio::awaitable<bool> ClaimsToLead(const Node& node);
  /// Whether the command has answered that this node does not lead.
  asio::awaitable<bool> DeniesLeading(const Node& node);
  /// Why no leader was ever found; "" if one was, or if nobody has asked.
  std::string Warning() const;

 private:
  struct Recorded {
    Json value;
    int64_t count = 0;
  };

  asio::awaitable<CommandResult> Probe(const Node& node);

  const Ask ask_;
  RunNotes notes_;
  std::map<std::string, Recorded> recorded_;  // by node
  std::string failure_;                       // the last one
  bool led_ = false;                          // the command has succeeded at least once
};

}  // namespace cleave
