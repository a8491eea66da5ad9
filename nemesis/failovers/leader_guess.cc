// See leader_guess.h.
#include "nemesis/failovers/leader_guess.h"

#include <algorithm>

#include "nemesis/registry.h"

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

LeaderGuess::LeaderGuess(Cluster& cluster, std::optional<bool> serves_alone)
    : cluster_(cluster), survey_(serves_alone), service_(Faults()), sent_(cluster.nodes().size()) {}

bool LeaderGuess::Take(const Event& event) {
  service_.Take(event);
  if (event.process == kNemesis) survey_.Close();
  const auto nodes = cluster_.nodes();
  const auto node = std::ranges::find(nodes, event.node, &Node::name);
  if (node == nodes.end()) return false;
  survey_.Take(event, **node);

  // A deposed leader may still answer an old request.
  const auto service = service_.nodes().find(event.node);
  if (service == service_.nodes().end() || service->second.wrote <= written_at_) return false;
  written_at_ = service->second.wrote;
  return std::exchange(writer_, node->get()) != node->get() && survey_.OnlyLeaderServes();
}

std::optional<std::string> LeaderGuess::Leader() {
  const bool by_writes = survey_.OnlyLeaderServes();
  if (!by_writes) CountPackets();
  const Node* const node = by_writes ? writer_ : loudest_;
  if (node == nullptr || !node->Running()) return std::nullopt;
  return node->name();
}

/// A short sample would show only who has happened to speak last, so it is left to grow.
void LeaderGuess::CountPackets() {
  constexpr std::chrono::milliseconds kShortestSample{100};
  constexpr uint64_t kFewestPackets = 20;
  const auto now = std::chrono::steady_clock::now();
  if (now < counted_at_ + kShortestSample) return;
  std::vector<uint64_t> sent(sent_.size()), fresh(sent_.size());
  for (const auto& [link, traffic] : cluster_.network().Traffic()) {
    if (std::max(link.first, link.second) < std::ssize(sent)) sent[link.first] += traffic.passed;
  }
  for (size_t i = 0; i < sent.size(); ++i) fresh[i] = sent[i] - std::min(sent[i], sent_[i]);
  if (std::ranges::max(fresh) < kFewestPackets) return;
  sent_ = std::move(sent);
  counted_at_ = now;
  const std::optional<size_t> loudest = LoudestNode(fresh);
  loudest_ = loudest ? cluster_.nodes()[*loudest].get() : nullptr;
}

}  // namespace cleave
