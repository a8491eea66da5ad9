// The run's one knowledge of the store's shape, and whose turn it is to be attacked.
//
// The groups are those that the target declares. Otherwise they are learnt from the disks, if the
// run has disks of its own. In a group whose leader nobody names, the packets between the members
// may show one.
#pragma once

#include "harness/history/store_shape.h"
#include "harness/run/live/leader_guess.h"
#include "harness/run/nodes/disk_groups.h"
#include "harness/run/target.h"

namespace cleave {

class ShapeWatch {
 public:
  /// `cluster` has only the store's nodes. It and `target` must outlive the watch.
  ShapeWatch(Cluster& cluster, Target& target);

  /// The latest knowledge, which costs no question. It has at least one group. References into it
  /// last only until the next co_await.
  const StoreShape& shape() const { return shape_; }
  /// Renews it. It takes no time unless the target has a probe for its groups.
  asio::awaitable<void> Ask();

  /// The group that "leader" and the other selectors mean now.
  const ReplicaGroup& turn() const;
  /// Whether this turn cuts only links inside the group. Each group has such turns, and others.
  bool within() const;
  /// Each taker, such as a fault with its selector, goes through all groups by itself. So two
  /// faults that alternate do not keep to one group each.
  void NextTurn(const std::string& taker);
  void GiveTurnTo(const std::string& group) { named_ = group; }
  /// Lets the short runs of a search begin with different groups.
  void BeginTurnsAt(uint64_t seed) { first_turn_ = seed % kMostFirstTurn; }

 private:
  static constexpr uint64_t kMostFirstTurn = 5040;

  struct Guess {
    std::string leader;
    LeaderGuess traffic;
    NodeSet members;
  };

  void Learn();
  void GuessLeaders();

  Cluster& cluster_;
  Target& target_;
  const bool leaderless_;
  StoreShape shape_;
  int64_t asked_ = 0, answered_ = 0;  // numbers of the latest questions
  bool names_leaders_ = false;        // the target has named the leader of some group
  DiskGroups disks_;
  std::map<std::string, Guess> guesses_;   // by group
  std::map<std::string, uint64_t> turns_;  // the last one of each taker
  uint64_t first_turn_ = 0, turn_ = 0;
  std::string named_;  // by GiveTurnTo
};

}  // namespace cleave
