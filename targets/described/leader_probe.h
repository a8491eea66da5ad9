// Interprets the answers of the probe "leader". If the file has "consensus_terms", each change of
// a node's term or role becomes an event of the history: see facts/term_recorder.h.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "harness/history/store_shape.h"
#include "harness/run/target.h"
#include "targets/described/facts/term_recorder.h"
#include "targets/described/requests/probe.h"

namespace cleave {

std::optional<uint64_t> TermOfLeaderProbe(const ProbeAnswer& said);

class LeaderProbe {
 public:
  using Ask = std::function<asio::awaitable<ProbeAnswer>(const Node& node)>;

  explicit LeaderProbe(Ask ask) : ask_(std::move(ask)) {}

  /// Until this call, the terms are not recorded.
  void ReportTo(std::shared_ptr<TermRecorder> terms);
  /// See TermRecorder::NoteNewDisk.
  void NoteNewDisk(const Node& node, bool removed) const;
  bool led() const { return led_; }

  /// Asks all nodes. Among those whose command succeeds, the one with the highest term leads.
  /// If the answers before the first fault do not single out one node, it names none any more.
  asio::awaitable<std::optional<std::string>> Leader(Cluster& cluster);
  asio::awaitable<bool> ClaimsToLead(const Node& node);
  /// Whether the command has answered that this node does not lead.
  asio::awaitable<bool> DeniesLeading(const Node& node);
  /// Why the probe was of no use; "" if it was, or if nobody has asked.
  std::string Warning() const;
  /// Gives each group the member as its leader that claims to lead in the highest term.
  asio::awaitable<void> FindLeadersOf(std::vector<ReplicaGroup>* groups, Cluster& cluster);

 private:
  using Claims = std::map<std::string, uint64_t>;  // the term of each node that claims to lead

  asio::awaitable<ProbeAnswer> AskOne(const Node& node);
  asio::awaitable<Claims> AskAll(Cluster& cluster);
  void NoteRivals(std::vector<std::string> rivals);

  const Ask ask_;
  std::shared_ptr<TermRecorder> terms_;  // may be null
  std::string failure_;                  // the last one
  std::vector<std::string> claimants_;   // of the highest term, in the order of their first claims
  std::vector<std::string> rivals_;      // on which it succeeds alike in a calm cluster
  bool checked_ = false;                 // some node has claimed to lead in Leader
  bool led_ = false;                     // the command has succeeded at least once
};

}  // namespace cleave
