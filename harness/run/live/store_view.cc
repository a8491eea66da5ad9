// See store_view.h.
#include "harness/run/live/store_view.h"

#include <algorithm>

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/replica_probe.h"
#include "harness/run/sleep.h"

namespace cleave {

StoreView::StoreView(Cluster& cluster, Target& target, bool may_guess)
    : cluster_(cluster),
      target_(target),
      may_guess_(may_guess),
      survey_(target.Traits().leader.serves_alone),
      sent_(cluster.nodes().size()) {}

void StoreView::Take(const Event& event, const Node& asked) {
  survey_.Take(event, asked);
  if (served_at_ < 0) served_at_ = event.time;
  if (event.type == EventType::kInvoke) {
    if (!IsRead(event.f, event.value)) writing_[event.process] = event.time;
    return;
  }
  const auto write = writing_.extract(event.process);
  if (event.type != EventType::kOk) return;
  // A deposed leader may still answer an old request.
  if (write && write.mapped() > written_at_) {
    written_at_ = write.mapped();
    writer_ = NodeNamed(event.node);
  }
  longest_gap_ = std::max(longest_gap_, event.time - std::exchange(served_at_, event.time));
  const Node* const now = Latest();
  if (now != nullptr && std::exchange(served_under_, now) != now) {
    elections_.push_back(std::exchange(longest_gap_, 0));
  }
}

Node* StoreView::Latest() const {
  if (named_ != nullptr || !may_guess_) return named_;
  return survey_.OnlyLeaderServes() ? writer_ : loudest_;
}

StoreView::Leader StoreView::leader() const {
  Node* const node = Latest();
  if (node == named_) return {node, false};
  return {node->Running() ? node : nullptr, true};
}

asio::awaitable<StoreView::Leader> StoreView::AskLeader() {
  const int64_t question = ++asked_;
  const std::optional<std::string> name = co_await target_.Leader();
  // A slow answer must not undo that of a later question.
  if (question > answered_) named_ = NodeNamed(name.value_or(""));
  answered_ = std::max(answered_, question);
  ever_named_ = ever_named_ || name.has_value();
  if (may_guess_ && !survey_.OnlyLeaderServes()) CountPackets();
  co_return leader();
}

asio::awaitable<StoreView::Leader> StoreView::AskLeaderAtRest() {
  using namespace std::chrono_literals;
  constexpr auto kLongestSilence = 1200ms, kLongestListening = 8000ms;
  constexpr int64_t kMostSamples = 12;
  try {
    if (!may_guess_ || survey_.OnlyLeaderServes()) co_return co_await AskLeader();
  } catch (const std::exception&) {
    co_return Leader();
  }
  co_await Sleep(50ms);  // TCP still acknowledges the last requests.
  sent_ = PacketsSent();
  loudest_ = nullptr;
  const auto began = counted_at_ = std::chrono::steady_clock::now();
  const int64_t last_sample = samples_ + kMostSamples;
  // A node that reconnects or catches up is loud for a moment, so two samples must agree.
  for (const int64_t before = steady_samples_; steady_samples_ == before; CountPackets()) {
    co_await Sleep(50ms);
    const auto now = std::chrono::steady_clock::now();
    const bool silent = now > counted_at_ + kLongestSilence && PacketsSent() == sent_;
    if (silent || samples_ >= last_sample || now > began + kLongestListening) co_return Leader();
  }
  co_return leader();
}

bool StoreView::HasLeader() const {
  const ReplicaProbe* const probe = target_.replica_probe();
  if (probe != nullptr && probe->Leaderless()) return false;
  // Many samples are taken during faults, when no leader shows.
  return ever_named_ || target_.Traits().leader.elected || survey_.OnlyLeaderServes() ||
         3 * steady_samples_ > samples_;
}

StoreView::Serving StoreView::serving() const {
  if (survey_.OnlyLeaderServes()) return Serving::kLeaderOnly;
  return survey_.ReadsSideBySide() ? Serving::kAll : Serving::kUnknown;
}

int64_t StoreView::election_time() const {
  std::vector<int64_t> sorted = elections_;
  std::ranges::sort(sorted);
  return sorted.empty() ? 0 : sorted[sorted.size() / 2];
}

Node* StoreView::NodeNamed(const std::string& name) const {
  const auto nodes = cluster_.nodes();
  const auto node = std::ranges::find(nodes, name, &Node::name);
  return node == nodes.end() ? nullptr : node->get();
}

std::vector<uint64_t> StoreView::PacketsSent() const {
  std::vector<uint64_t> sent(sent_.size());
  for (const auto& [link, traffic] : cluster_.network().Traffic()) {
    if (std::max(link.first, link.second) < std::ssize(sent)) sent[link.first] += traffic.passed;
  }
  return sent;
}

/// A short sample would show only who has happened to speak last, so it is left to grow.
void StoreView::CountPackets() {
  constexpr std::chrono::milliseconds kShortestSample{100};
  constexpr uint64_t kFewestPackets = 20;
  const auto now = std::chrono::steady_clock::now();
  if (now < counted_at_ + kShortestSample) return;
  std::vector<uint64_t> sent = PacketsSent(), fresh(sent.size());
  for (size_t i = 0; i < sent.size(); ++i) fresh[i] = sent[i] - std::min(sent[i], sent_[i]);
  if (std::ranges::max(fresh) < kFewestPackets) return;
  sent_ = std::move(sent);
  counted_at_ = now;
  const std::optional<size_t> loudest = LoudestNode(fresh);
  Node* const node = loudest ? cluster_.nodes()[*loudest].get() : nullptr;
  ++samples_;
  steady_samples_ += std::exchange(loudest_, node) == node && node != nullptr;
}

}  // namespace cleave
