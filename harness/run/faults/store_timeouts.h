// The store's timeouts, as far as a run has seen them. An election may take 200 ms or half a
// minute, so storms, sequences and stalls all take their lengths from here. Times are nanoseconds.
#pragma once

#include <cstdint>
#include <vector>

namespace cleave {

class StoreTimeouts {
 public:
  /// The first clients have waited this long for their first answer.
  void SawFirstAnswer(int64_t waited) { first_answer_ = waited; }
  /// Another node has served this long after the loss of the leader.
  void SawElection(int64_t took);
  /// The store has taken this long to get over a fault that needed no election.
  void SawReaction(int64_t took);

  bool Elects() const { return !elections_.empty(); }
  /// Whether elections take seconds. A single one may only have met a busy machine.
  bool ElectsSlowly() const { return elections_.size() > 1 && Failover() > 3'000'000'000; }
  /// How long the store needs to get over a fault; 0 if that is unknown.
  int64_t Failover() const;
  /// How long the store needs to miss its leader; 0 if that is unknown.
  int64_t ElectionTimeout() const;

 private:
  std::vector<int64_t> elections_;  // the latest ones
  int64_t first_answer_ = 0, reaction_ = 0;
};

/// The distinct timeouts behind the times after which held requests ended; ascending.
std::vector<int64_t> TimeoutsBehind(std::vector<int64_t> waits);

}  // namespace cleave
