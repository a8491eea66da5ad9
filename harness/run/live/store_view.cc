// See store_view.h.
#include "harness/run/live/store_view.h"

#include <algorithm>

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/replica_probe.h"
#include "harness/run/sleep.h"

namespace cleave {

StoreView::StoreView(Cluster& cluster, Target& target, bool may_guess,
                     const std::vector<NodeRole>& roles)
    : cluster_(cluster),
      target_(target),
      may_guess_(may_guess),
      survey_(target.Traits().leader.serves_alone) {
  std::map<int, std::string> peers;
  for (int node = 0; node < std::ssize(cluster.nodes()); ++node) {
    peers[node] = node < std::ssize(roles) ? roles[node].name : "";
  }
  traffic_ = LeaderGuess(std::move(peers));
  if (may_guess && target.Traits().leader.Declared()) traffic_.Believe();
}

void StoreView::Take(const Event& event, const Node& asked) {
  survey_.Take(event, asked);
  if (served_at_ < 0) served_at_ = event.time;
  if (event.type == EventType::kInvoke) {
    if (!IsRead(event.f, event.value)) writing_[event.process] = event.time;
    return;
  }
  const auto write = writing_.extract(event.process);
  if (event.type != EventType::kOk) return;
  // The first election makes all nodes talk to each other.
  if (may_guess_ && !first_served_) {
    first_served_ = std::chrono::steady_clock::now();
    traffic_.Restart(cluster_.network().Traffic());
  }
  if (Listens()) CountPackets();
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
  if (survey_.OnlyLeaderServes()) return writer_;
  const std::optional<int> loudest = traffic_.leader();
  return loudest ? cluster_.nodes()[*loudest].get() : nullptr;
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
  if (first_served_ && !survey_.OnlyLeaderServes()) CountPackets();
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
  traffic_.Restart(cluster_.network().Traffic());
  const auto began = std::chrono::steady_clock::now();
  auto counted_at = began;
  // A node that reconnects or catches up is loud for a moment, so two samples must agree.
  for (int64_t samples = 0; !traffic_.steady();) {
    co_await Sleep(50ms);
    const auto now = std::chrono::steady_clock::now();
    const bool silent =
        now > counted_at + kLongestSilence && traffic_.Silent(cluster_.network().Traffic());
    if (silent || samples >= kMostSamples || now > began + kLongestListening) co_return Leader();
    if (!CountPackets()) continue;
    ++samples;
    counted_at = now;
  }
  traffic_.Believe();
  co_return leader();
}

bool StoreView::HasLeader() const {
  const ReplicaProbe* const probe = target_.replica_probe();
  if (probe != nullptr && probe->Leaderless()) return false;
  return ever_named_ || target_.Traits().leader.elected || survey_.OnlyLeaderServes() ||
         traffic_.shown();
}

bool StoreView::LacksLeader() const {
  if (target_.Traits().leader.none) return true;
  const auto led = [](const ReplicaGroup& group) { return !group.leader.empty(); };
  return !HasLeader() && traffic_.refuted() && std::ranges::none_of(groups_.shape().groups, led);
}

bool StoreView::Listens() const {
  constexpr std::chrono::milliseconds kLongestWait{700};
  return first_served_ && !survey_.closed() && !survey_.OnlyLeaderServes() && !traffic_.shown() &&
         !traffic_.refuted() && std::chrono::steady_clock::now() < *first_served_ + kLongestWait;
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

bool StoreView::CountPackets() {
  return traffic_.Due() && traffic_.Sample(cluster_.network().Traffic());
}

}  // namespace cleave
