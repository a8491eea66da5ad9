// See leader_guess.h.
#include "harness/run/live/leader_guess.h"

#include <algorithm>
#include <numeric>

namespace cleave {
namespace {

using PacketsOfPairs = std::map<Link, uint64_t>;  // both directions; the lower index is first

struct TrafficShape {
  std::optional<int> hub;
  bool decided = true;  // false: only two nodes have talked
};

TrafficShape ShapeOfTraffic(const PacketsOfPairs& pairs) {
  // Followers exchange some probes and gossip, and one of them may lag.
  constexpr uint64_t kSpokePerRim = 5, kLargestPerSpoke = 10;
  std::map<int, uint64_t> of_node;
  uint64_t largest = 0;
  for (const auto& [pair, packets] : pairs) {
    of_node[pair.first] += packets;
    of_node[pair.second] += packets;
    largest = std::max(largest, packets);
  }
  if (largest == 0) return {};
  const int busiest =
      std::ranges::max_element(of_node, {}, &std::pair<const int, uint64_t>::second)->first;
  uint64_t spokes = 0, rim = 0;
  for (const auto& [pair, packets] : pairs) {
    if (pair.first != busiest && pair.second != busiest) {
      rim = std::max(rim, packets);
    } else if (kLargestPerSpoke * packets >= largest) {
      ++spokes;
    }
  }
  if (kSpokePerRim * rim * spokes > of_node[busiest]) return {};
  return spokes >= 2 ? TrafficShape{busiest} : TrafficShape{std::nullopt, false};
}

}  // namespace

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

void LeaderGuess::Restart(Traffic traffic) {
  counted_ = std::move(traffic);
  counted_at_ = std::chrono::steady_clock::now();
  loudest_ = hub_ = std::nullopt;
  steady_ = false;
}

bool LeaderGuess::Due() const {
  constexpr std::chrono::milliseconds kShortestSample{100};
  return std::chrono::steady_clock::now() >= counted_at_ + kShortestSample;
}

bool LeaderGuess::Silent(const Traffic& traffic) const {
  return std::ranges::all_of(traffic, [this](const auto& one) {
    const auto before = counted_.find(one.first);
    if (!roles_.contains(one.first.first) || !roles_.contains(one.first.second)) return true;
    return one.second.passed == (before == counted_.end() ? 0 : before->second.passed);
  });
}

bool LeaderGuess::Sample(Traffic traffic) {
  constexpr uint64_t kFewestPackets = 20;
  // A few requests through one node make a star of any store, and so does a partition.
  constexpr uint64_t kFewestInStars = 300, kStarsPerDoubt = 8;
  if (roles_.empty()) return false;
  std::vector<uint64_t> to_all(roles_.rbegin()->first + 1), to_peers(to_all.size());
  PacketsOfPairs pairs;
  for (const auto& [link, now] : traffic) {
    const auto [from, to] = link;
    if (!roles_.contains(from) || !roles_.contains(to)) continue;
    const uint64_t fresh = now.passed - std::min(now.passed, counted_[link].passed);
    to_all[from] += fresh;
    if (roles_.at(from) != roles_.at(to)) continue;
    to_peers[from] += fresh;
    pairs[{std::min(from, to), std::max(from, to)}] += fresh;
  }
  if (std::ranges::max(to_all) < kFewestPackets) return false;
  const bool among_peers = std::ranges::max(to_peers) >= kFewestPackets;
  const TrafficShape shape = ShapeOfTraffic(pairs);
  if (!among_peers && shape.hub) return false;
  std::optional<int> loudest;
  if (const auto node = LoudestNode(to_peers); node && among_peers)
    loudest = static_cast<int>(*node);
  const bool steady = shown_ ? loudest && loudest == loudest_ : shape.hub && shape.hub == hub_;
  Restart(std::move(traffic));
  loudest_ = loudest;
  hub_ = shape.hub;
  steady_ = steady;
  const uint64_t packets = std::reduce(to_all.begin(), to_all.end());
  if (shape.hub) stars_ += packets;
  if (!shape.hub && shape.decided) doubts_ += kStarsPerDoubt * packets;
  shown_ = shown_ || stars_ >= kFewestInStars + doubts_;
  return true;
}

}  // namespace cleave
