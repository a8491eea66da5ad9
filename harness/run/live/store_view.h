// The run's one view of who leads and who serves. The test gives it the clients' events, and every
// question for the leader goes through it.
//
// If the store does not name its leader, the view may guess. If only one node serves, the guess is
// the node that has acknowledged the newest write. Otherwise the packets may show a leader: see
// leader_guess.h. A guess aims faults, and never proves an anomaly.
#pragma once

#include <unordered_map>

#include "harness/run/live/service_survey.h"
#include "harness/run/live/shape_watch.h"

namespace cleave {

class StoreView {
 public:
  struct Leader {
    Node* node = nullptr;  // nullptr: none is known
    bool guessed = false;
  };
  /// With kAll, the followers may well pass their requests on to a leader.
  enum class Serving : uint8_t { kUnknown, kAll, kLeaderOnly };

  /// `cluster` has only the store's nodes. It and `target` must outlive the view.
  StoreView(Cluster& cluster, Target& target, bool may_guess = false,
            const std::vector<NodeRole>& roles = {});

  /// Takes each event of a client in the main phase.
  void Take(const Event& event, const Node& asked);
  void FaultBegins() { survey_.Close(); }

  /// The latest knowledge, which costs no question.
  Leader leader() const;
  /// Asks the store, or renews the guess. Throws what Target::Leader throws.
  asio::awaitable<Leader> AskLeader();
  /// The same for a store without load. It never throws, and a guess uses only the packets from now
  /// on, which may take seconds. While a node is away, the packets of the others may show nothing.
  asio::awaitable<Leader> AskLeaderAtRest();
  /// Whether the store has declared, named or shown a leader.
  bool HasLeader() const;
  /// Whether it has declared or shown that it has none. Until it has worked, both are false.
  bool LacksLeader() const;
  /// Whether faults should wait a moment, because the unharmed store is about to show which it is.
  bool Listens() const;
  bool guesses() const { return may_guess_; }

  /// If the store has replica groups, only these know its leaders.
  ShapeWatch& groups() { return groups_; }

  Serving serving() const;
  const ServiceSurvey& survey() const { return survey_; }
  /// The median of the nanoseconds for which nobody was served before a new leader; 0 if unknown.
  int64_t election_time() const;

 private:
  Node* Latest() const;
  Node* NodeNamed(const std::string& name) const;
  bool CountPackets();

  Cluster& cluster_;
  Target& target_;
  const bool may_guess_;
  ServiceSurvey survey_;
  ShapeWatch groups_{cluster_, target_};
  Node *named_ = nullptr, *writer_ = nullptr;
  bool ever_named_ = false;
  int64_t asked_ = 0, answered_ = 0;              // numbers of the latest questions
  std::unordered_map<int32_t, int64_t> writing_;  // when each process has invoked its open write
  int64_t written_at_ = -1;                       // when the write of `writer_` was invoked
  LeaderGuess traffic_;
  std::optional<std::chrono::steady_clock::time_point> first_served_;
  const Node* served_under_ = nullptr;       // the leader at the last ok operation
  int64_t served_at_ = -1, longest_gap_ = 0;  // between ok operations, since that leader's first
  std::vector<int64_t> elections_;
};

}  // namespace cleave
