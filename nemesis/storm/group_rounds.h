// Plays the rounds of a storm among the members of one replica group.
#pragma once

#include <algorithm>

#include "nemesis/storm/rounds.h"

namespace cleave {

/// Its links and rounds have the indices of the cluster. Links with other nodes are always open.
class GroupRounds : public LinkGate {
 public:
  /// `plan.nodes` is the number of members, and `nodes` that of the whole store.
  GroupRounds(const StormPlan& plan, std::vector<int> members, int nodes,
              std::function<void(const StormRound&)> begins)
      : members_(std::move(members)),
        rounds_(plan, [this, nodes, begins = std::move(begins)](const StormRound& round) {
          begins(OfCluster(round, nodes));
        }) {}

  int64_t Advance(int64_t now) override { return rounds_.Advance(now); }
  bool Admit(std::pair<int, int> link, size_t bytes, int64_t came, int64_t now) override {
    return rounds_.Admit({RankOf(link.first), RankOf(link.second)}, bytes, came, now);
  }

 private:
  /// The number of members for any other node.
  int RankOf(int node) const {
    return static_cast<int>(std::ranges::find(members_, node) - members_.begin());
  }
  StormRound OfCluster(const StormRound& round, size_t nodes) const {
    StormRound whole = round;
    whole.loudest = members_[round.loudest];
    whole.open.assign(nodes * nodes, true);
    const size_t count = members_.size();
    for (size_t link = 0; link < round.open.size(); ++link) {
      whole.open[members_[link / count] * nodes + members_[link % count]] = round.open[link];
    }
    return whole;
  }

  const std::vector<int> members_;
  StormRounds rounds_;
};

}  // namespace cleave
