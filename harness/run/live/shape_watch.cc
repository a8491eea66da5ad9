// See shape_watch.h.
#include "harness/run/live/shape_watch.h"

#include <algorithm>

#include "harness/record/followed_keys.h"
#include "harness/run/nodes/group_teller.h"

namespace cleave {

ShapeWatch::ShapeWatch(Cluster& cluster, Target& target)
    : cluster_(cluster), target_(target), leaderless_(target.Traits().leader.none) {
  NodeSet nodes;
  for (const auto& node : cluster.nodes()) nodes.insert(node->name());
  shape_ = StoreShape::OneGroup(std::move(nodes));
}

asio::awaitable<void> ShapeWatch::Ask() {
  if (cluster_.nodes().size() == 1) co_return;
  const int64_t question = ++asked_;
  std::vector<ReplicaGroup> told;
  if (GroupTeller* const teller = target_.group_teller()) told = co_await teller->Groups();
  // A slow answer must not undo that of a later question.
  if (question < answered_) co_return;
  answered_ = question;
  const bool whole = told.size() == 1 && told[0].members.size() == cluster_.nodes().size();
  if (!told.empty() && (!whole || shape_.grouped())) {
    for (const ReplicaGroup& group : told) names_leaders_ |= !group.leader.empty();
    shape_ = {std::move(told), StoreShape::kDeclared};
  } else if (told.empty() && shape_.source != StoreShape::kDeclared) {
    Learn();
  }
  if (shape_.grouped() && !names_leaders_ && !leaderless_) GuessLeaders();
}

void ShapeWatch::Learn() {
  constexpr size_t kEnoughKeys = 1000;
  // A store that replicates in the background gets this long to show that.
  constexpr std::chrono::seconds kYoungestKey{1};
  if (disks_.keys() >= kEnoughKeys) return;
  for (const auto& node : cluster_.nodes()) {
    disks_.Read(node->name(), node->log_directory() / kFollowedKeysFile);
  }
  const auto until = (std::chrono::system_clock::now() - kYoungestKey).time_since_epoch();
  std::vector<ReplicaGroup> groups = disks_.Groups(std::chrono::nanoseconds(until).count());
  if (!groups.empty()) shape_ = {std::move(groups), StoreShape::kLearnt};
}

void ShapeWatch::GuessLeaders() {
  const LeaderGuess::Traffic traffic = cluster_.network().Traffic();
  const auto nodes = cluster_.nodes();
  for (ReplicaGroup& group : shape_.groups) {
    Guess& guess = guesses_[group.name];
    if (std::exchange(guess.members, group.members) != group.members) {
      std::map<int, std::string> peers;
      for (int node = 0; node < std::ssize(nodes); ++node) {
        if (group.members.contains(nodes[node]->name())) peers[node] = group.name;
      }
      guess.traffic = LeaderGuess(std::move(peers));
    }
    if (guess.traffic.Due()) guess.traffic.Sample(traffic);
    if (const auto leader = guess.traffic.leader()) guess.leader = nodes[*leader]->name();
    group.guessed = group.members.contains(guess.leader);
    group.leader = group.guessed ? guess.leader : "";
  }
}

const ReplicaGroup& ShapeWatch::turn() const {
  const ReplicaGroup* const named = shape_.Find(named_);
  return named != nullptr ? *named : shape_.groups[turn_ % shape_.groups.size()];
}

bool ShapeWatch::within() const {
  return shape_.grouped() && named_.empty() && turn_ / shape_.groups.size() % 2 == 1;
}

void ShapeWatch::NextTurn(const std::string& taker) {
  const auto [last, is_new] = turns_.emplace(taker, first_turn_ + turns_.size());
  turn_ = is_new ? last->second : ++last->second;
  named_.clear();
}

}  // namespace cleave
