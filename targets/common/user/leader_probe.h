// Interprets the answers of the probe "leader". If the file has "consensus_terms", each change of
// a node's term or role becomes an event of the history:
//
//   term  {"node": "n2", "term": 7, "leads": true}
//   term  {"node": "n2", "new-disk": true, "removed": false}: the node has lost its disk. Unless it
//         was removed from the members first, it may vote a second time
//   term  {"node": "n2", "restarted": true}: it may have forgotten a term in which it did not lead
//   term  {"rivals": ["n1", "n2"]}: the probe cannot tell which of them leads; []: now it can
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/common/user/requests/probe.h"

namespace cleave {

std::optional<uint64_t> TermOfLeaderProbe(const ProbeAnswer& said);

class LeaderProbe {
 public:
  using Ask = std::function<asio::awaitable<ProbeAnswer>(const Node& node)>;

  explicit LeaderProbe(Ask ask) : ask_(std::move(ask)) {}

  void RecordTerms(RunNotes notes) { notes_ = std::move(notes); }
  void NoteNewDisk(const Node& node, bool removed) const;
  void NoteRestart(const Node& node);

  /// Asks all nodes. Among those whose command succeeds, the one with the highest term leads.
  /// If the answers before the first fault do not single out one node, it names none any more.
  asio::awaitable<std::optional<std::string>> Leader(Cluster& cluster);
  asio::awaitable<bool> ClaimsToLead(const Node& node);
  /// Whether the command has answered that this node does not lead.
  asio::awaitable<bool> DeniesLeading(const Node& node);
  /// Why the probe was of no use; "" if it was, or if nobody has asked.
  std::string Warning() const;

 private:
  struct Recorded {
    Json value;
    int64_t count = 0;
  };

  using Claims = std::map<std::string, uint64_t>;  // the term of each node that claims to lead

  asio::awaitable<ProbeAnswer> AskOne(const Node& node);
  asio::awaitable<Claims> AskAll(Cluster& cluster);
  void NoteRivals(std::vector<std::string> rivals);

  const Ask ask_;
  RunNotes notes_;
  std::map<std::string, Recorded> recorded_;  // by node
  std::string failure_;                       // the last one
  std::vector<std::string> rivals_;           // on which it succeeds alike in a calm cluster
  bool checked_ = false;                      // some node has claimed to lead in Leader
  bool led_ = false;                          // the command has succeeded at least once
};

}  // namespace cleave
