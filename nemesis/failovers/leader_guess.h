// Guesses the leader of a store that does not name it. If only one node serves, that is the node
// which has acknowledged the newest write. Otherwise it is the node that sends the most packets,
// because a leader talks to all others. A guess aims faults, and must never decide a verdict.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "harness/run/final/service_survey.h"
#include "harness/run/live/service_watch.h"

namespace cleave {

/// The index of the node that has sent clearly more than any other; nothing if none has.
std::optional<size_t> LoudestNode(const std::vector<uint64_t>& packets);

class LeaderGuess {
 public:
  /// `cluster` must outlive it. For `serves_alone`, see Leadership.
  LeaderGuess(Cluster& cluster, std::optional<bool> serves_alone);

  /// Gets every invocation and completion. Returns whether it has changed the guess.
  bool Take(const Event& event);
  std::optional<std::string> Leader();

 private:
  void CountPackets();

  Cluster& cluster_;
  ServiceSurvey survey_;
  ServiceWatch service_;
  const Node *writer_ = nullptr, *loudest_ = nullptr;
  int64_t written_at_ = -1;     // when the write of `writer_` was invoked
  std::vector<uint64_t> sent_;  // packets of each node until `counted_at_`
  std::chrono::steady_clock::time_point counted_at_;
};

}  // namespace cleave
