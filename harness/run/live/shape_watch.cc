// See shape_watch.h.
#include "harness/run/live/shape_watch.h"

#include <algorithm>

#include "harness/record/followed_keys.h"
#include "harness/run/nodes/group_teller.h"

namespace cleave {

std::optional<size_t> LoudestNode(const std::vector<uint64_t>& packets) {
  // The leader of three nodes sends about twice as many packets as a follower.
  constexpr double kClearLead = 1.3;
  const size_t loudest = std::ranges::max_element(packets) - packets.begin();
  for (size_t node = 0; node < packets.size(); ++node) {
    const double needed = kClearLead * static_cast<double>(packets[node]);
    if (node != loudest && static_cast<double>(packets[loudest]) <= needed) return std::nullopt;
  }
  return loudest;
}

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

std::vector<uint64_t> ShapeWatch::PacketsWithin(const ReplicaGroup& group,
                                                const std::map<Link, LinkTraffic>& traffic) const {
  const auto nodes = cluster_.nodes();
  std::vector<uint64_t> sent(group.members.size());
  for (const auto& [link, packets] : traffic) {
    if (std::max(link.first, link.second) >= std::ssize(nodes)) continue;
    const auto from = group.members.find(nodes[link.first]->name());
    const bool to_member = group.members.contains(nodes[link.second]->name());
    if (from == group.members.end() || !to_member) continue;
    sent[std::distance(group.members.begin(), from)] += packets.passed;
  }
  return sent;
}

/// A short sample would show only who has happened to speak last, so it is left to grow.
void ShapeWatch::GuessLeaders() {
  constexpr std::chrono::milliseconds kShortestSample{200};
  constexpr uint64_t kFewestPackets = 20;
  const auto now = std::chrono::steady_clock::now();
  const std::map<Link, LinkTraffic> traffic = cluster_.network().Traffic();
  for (ReplicaGroup& group : shape_.groups) {
    Guess& guess = guesses_[group.name];
    const std::vector<uint64_t> sent = PacketsWithin(group, traffic);
    guess.sent.resize(sent.size());
    std::vector<uint64_t> fresh = sent;
    for (size_t i = 0; i < sent.size(); ++i) fresh[i] -= std::min(sent[i], guess.sent[i]);
    if (now >= guess.counted_at + kShortestSample && std::ranges::max(fresh) >= kFewestPackets) {
      guess.sent = sent;
      guess.counted_at = now;
      if (const std::optional<size_t> loudest = LoudestNode(fresh)) {
        guess.leader = *std::next(group.members.begin(), static_cast<ptrdiff_t>(*loudest));
      }
    }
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
