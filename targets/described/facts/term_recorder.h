// Turns what nodes tell of their terms into events of the history, one for each change:
//
//   term  {"node": "n2", "term": 7, "leads": true}. If it comes from "facts" and not from the probe
//         "leader", it has "from" and "quote", and may have the log's "file" and a "group".
//         With "delayed", it is lower than the last one, but a stall may be the reason
//   term  {"node": "n2", "restarted": true}: it may have forgotten a term in which it did not lead
//   term  {"node": "n2", "new-disk": true, "removed": false}: the node has lost its disk. Unless it
//         was removed from the members first, it may vote a second time. With "only-votes",
//         it has kept the rest of its data
//   term  {"rivals": ["n1", "n2"]}: the probe cannot tell which of them leads; []: now it can
//   term  {"roles": ["StateLeader"]}: the facts have shown these roles, and no leader
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <string>

#include "harness/base/json.h"

namespace cleave {

/// Each source and each log has its own delay, so only the answers of one stream are in order.
struct TermStream {
  std::string node, from = {}, file = {}, group = {};

  auto operator<=>(const TermStream&) const = default;
};

struct ToldTerm {
  TermStream stream;
  uint64_t term = 0;
  bool leads = false;
  std::string quote = {};  // the node's own words, by which a user sees a wrong path or pattern
  bool delayed = false;    // Cleave may have held its log line back, so it proves no order
};

Json ToJson(const TermStream& stream);
/// Reads the value of an event.
ToldTerm ToldTermOf(const Json& event);

/// A run has only one, which ReplicaWatch owns, so that every stream learns of every restart.
class TermRecorder {
 public:
  using Record = std::function<void(const std::string& what, Json value)>;

  explicit TermRecorder(Record record) : record_(std::move(record)) {}

  /// `may_be_late`: it may stem from the server's last life, and so be lower than the last.
  void Take(const ToldTerm& told, bool may_be_late = false);
  void NoteRestart(const std::string& node);
  void NoteNewDisk(const std::string& node, bool removed) const;
  void NoteLostVotes(const std::string& node) const;
  void NoteRivals(const std::vector<std::string>& nodes) const { Write({{"rivals", nodes}}); }
  void NoteRoles(const std::vector<std::string>& roles) const { Write({{"roles", roles}}); }

  /// Grows with each new term of the stream, and with each restart of its node.
  int64_t Changes(const TermStream& stream) { return changes_[stream] + restarts_[stream.node]; }

 private:
  void Write(Json event) const;

  Record record_;
  std::map<TermStream, ToldTerm> last_;
  std::map<TermStream, int64_t> changes_;
  std::map<std::string, int64_t> restarts_;
};

}  // namespace cleave
