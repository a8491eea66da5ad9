// Guesses a leader from the packets between nodes, and only if they show that there is one.
//
// The evidence is a star: one node talks to several of its peers, and those hardly talk to each
// other. A node that is merely busier than the others, such as a shard with a hot key, is no
// leader. Once a store has shown a leader, the guess is the node that sends the most packets.
#pragma once

#include "harness/run/cluster.h"

namespace cleave {

/// The index of the node that has sent clearly more than any other; nothing if none has.
std::optional<size_t> LoudestNode(const std::vector<uint64_t>& packets);

class LeaderGuess {
 public:
  using Traffic = std::map<Link, LinkTraffic>;

  /// Only nodes of the same role are peers. `roles` has one for each node that counts, by its
  /// index.
  explicit LeaderGuess(std::map<int, std::string> roles = {}) : roles_(std::move(roles)) {}

  /// Forgets the packets until now, and the last guess.
  void Restart(Traffic traffic);
  /// Judges the packets since the last sample. A short sample would show only who has happened to
  /// speak last, so it is left to grow, and this returns false.
  bool Sample(Traffic traffic);
  /// Whether a sample would be old enough now.
  bool Due() const;
  /// Whether no packet has passed since the last sample.
  bool Silent(const Traffic& traffic) const;
  /// Accepts the last samples as evidence, whatever the earlier ones have shown.
  void Believe() { shown_ = true; }

  /// Whether the store has shown a leader at any time.
  bool shown() const { return shown_; }
  /// Whether it has shown none, although its nodes were at work.
  bool refuted() const { return !shown_ && doubts_ > stars_; }
  /// Whether the last two samples were stars around the same node, or had the same guess.
  bool steady() const { return steady_; }
  /// By the last sample.
  std::optional<int> leader() const { return shown_ ? loudest_ : std::nullopt; }

 private:
  std::map<int, std::string> roles_;
  Traffic counted_;
  std::chrono::steady_clock::time_point counted_at_;
  std::optional<int> loudest_, hub_;
  uint64_t stars_ = 0, doubts_ = 0;  // packets of the samples that were stars, and that were none
  bool shown_ = false, steady_ = false;
};

}  // namespace cleave
