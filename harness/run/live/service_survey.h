// Finds out before the first fault which nodes serve: several side by side, or only a leader. The
// recovery expects the same. Later answers say less, because a node that broke makes the others
// look like a leader, and frequent failovers make leaders look like equals. They count only where
// no node had refused by then, since a schedule may strike before there is any answer.
//
// The clients' own operations are the questions, and random faults wait until each node has had
// some: see nemesis/first_write.h. A target file can answer in advance, with "leader_only".
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "harness/history/event.h"
#include "harness/run/target.h"

namespace cleave {

/// Whether a write is ok, or has failed because of the data.
bool AnsweredWrite(const Event& event);

class ServiceSurvey {
 public:
  /// See Leadership::serves_alone.
  explicit ServiceSurvey(std::optional<bool> leader_only) : declared_(leader_only) {}

  /// Takes every event of a client. `asked` is the node of its thread.
  void Take(const Event& event, const Node& asked);
  /// Call it when a fault begins.
  void Close() { closed_ = true; }
  bool closed() const { return closed_; }

  /// Whether one node answers, and the others refuse everything.
  bool OnlyLeaderServes() const;
  bool ReadsSideBySide() const { return SideBySide(reads_); }
  bool WritesSideBySide() const { return SideBySide(writes_); }
  /// The same for one function that writes.
  bool WritesSideBySide(const std::string& f) const;
  /// Whether the node did so before the first fault, and after the store had begun to serve.
  bool HasRefusedReads(const Node& node) const { return reads_.refusers.contains(&node); }
  bool HasRefusedWrites(const Node& node) const { return writes_.refusers.contains(&node); }
  /// Whether the node has answered a call in the main phase. If any node has answered a read, only
  /// reads count, because the final reads are compared with them.
  bool HasAnswered(const Node& node) const { return LikeFinalReads().answered.contains(&node); }
  /// Whether the nodes have answered those calls side by side.
  bool AnswersSideBySide() const { return SideBySide(LikeFinalReads()); }
  bool AnyAnswered() const { return !LikeFinalReads().answered.empty(); }
  bool HasAnsweredReads(const Node& node) const { return reads_.answered.contains(&node); }

 private:
  struct Turns {
    const Node* last = nullptr;         // that has answered
    int64_t answers = 0, switches = 0;  // a switch: the answer before came from another node

    void Add(const Node& node);
    bool Mixed(int64_t fewest_switches) const;
  };
  struct Kind {
    std::set<const Node*> answered;  // ever
    std::set<const Node*> serving;   // they have answered the last such call that they got
    std::set<const Node*> refusers;  // since the store first answered
    /// The answers since the first fault, or since one of the `answerers` has refused a call.
    Turns late;
    std::set<const Node*> answerers;
    bool mixed_late = false;  // `late` has been mixed

    void AddLate(const Node& node, bool answered);
  };

  bool SideBySide(const Kind& kind) const;
  const Kind& LikeFinalReads() const { return reads_.answered.empty() ? writes_ : reads_; }

  std::optional<bool> declared_;  // "leader_only"
  Kind reads_, writes_;
  std::map<std::string, Kind> functions_;  // that write
  std::set<int64_t> writing_;              // processes
  Turns early_;                            // the answers before the first fault
  bool closed_ = false;
};

}  // namespace cleave
