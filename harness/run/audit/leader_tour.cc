// See leader_tour.h. The history has its faults as marks, because they must not count as the proof
// that a requested fault took effect.
#include "harness/run/audit/leader_tour.h"

#include <algorithm>

#include "harness/base/words.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/run/final/settling.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/record/run_effort.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using Handover = AuditPlan::Handover;

constexpr int64_t kTimeToReadReplica = 10 * kSecond;
constexpr int64_t kElectionsAwaited = 4;
constexpr int64_t kShortestWaitForLeader = 4 * kSecond, kLongestWaitForLeader = 40 * kSecond;
/// Chance decides each election if all nodes must be back before the leader shows.
constexpr size_t kTurnsPerNode = 2, kTurnsPerNodeByChance = 4;

class TourOfLeaders {
 public:
  explicit TourOfLeaders(const LeaderTour& tour) : tour_(tour) {}

  asio::awaitable<bool> Applies() const {
    if (followers_refuse_) co_return CanHandOver();
    if (view_.HasLeader() || !CanHandOver()) co_return view_.HasLeader();
    // The faults may have hidden the leader for most of the run.
    const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
    co_return by_guess_ ? leader.node != nullptr : view_.HasLeader();
  }

  asio::awaitable<void> VisitAll() {
    if (!CanHandOver()) {
      const Node* const leader = view_.leader().node;
      if (leader != nullptr) answers_[leader] = phase_.calls.reads().size();
      Attribute(leader);
      why_not_ = "a follower may pass its reads on, and this run cannot make it lead";
      co_return;
    }
    Attribute(nullptr);
    Node* leader = co_await AwaitLeader();
    const size_t turns = phase_.nodes.size() * (by_guess_ ? kTurnsPerNodeByChance : kTurnsPerNode);
    for (size_t turn = 0; leader != nullptr && turn < turns; ++turn) {
      why_not_ = "several elections brought no lasting lead there";
      if (!answers_.contains(leader)) co_await ReadOn(leader);
      if (tour_.stop() || answers_.size() == phase_.nodes.size()) co_return;
      // If it has not been read, it has lost the lead by itself.
      auto next = answers_.contains(leader) ? Replace(leader) : AwaitLeader();
      leader = co_await std::move(next);
      if (leader == nullptr) why_not_ = "no other node took the lead within " + Duration(patience_);
    }
  }

  asio::awaitable<void> Heal() {
    if (!struck_) co_return;
    while (!away_.empty()) co_await BringBack();
    phase_.clients.Close();  // Their servers may have ended.
    // The checks that follow expect a store at rest.
    const RecoveryPhase& with = phase_.recovery;
    co_await WaitUntilReady(with.cluster, with.target, patience_, with.give_up, true);
    co_await AwaitService();
  }

  void Report(AuditRecord* record) const {
    std::vector<std::string> read, unread;
    size_t fewest = SIZE_MAX;
    for (const Node* node : phase_.nodes) {
      (answers_.contains(node) ? read : unread).push_back(node->name());
      if (answers_.contains(node)) fewest = std::min(fewest, answers_.at(node));
    }
    if (read.size() > 1) {
      record->Passed(Join(read) + " led in turn" + (by_guess_ ? ", as their packets suggest" : "") +
                     ", and each answered " + CountOf(fewest, "final read"));
    }
    if (!unread.empty()) record->NotOffered("the data of " + Join(unread), why_not_);
  }

 private:
  /// Fewer than three nodes have no majority without their leader.
  bool CanHandOver() const { return tour_.how != Handover::kNone && phase_.nodes.size() >= 3; }
  size_t AnswersThrough(const Node* node) const {
    return phase_.calls.reads().size() - phase_.calls.UnreadOn(*node).size();
  }
  bool FollowersRefuse() const {
    const Target& target = tour_.setup.target;
    if (target.ClientsFollowLeader() || target.Traits().client_chooses_node) return false;
    const auto answered = [this](const Node* node) { return AnswersThrough(node) > 0; };
    return view_.serving() == StoreView::Serving::kLeaderOnly ||
           std::ranges::count_if(phase_.nodes, answered) == 1;
  }
  std::vector<Node*> Present() const {
    std::vector<Node*> nodes = phase_.nodes;
    std::erase_if(nodes, [this](Node* node) { return std::ranges::count(away_, node) > 0; });
    return nodes;
  }
  bool Waits(int64_t since) const {
    return phase_.runner.Now() - since < patience_ && !tour_.stop();
  }
  void Attribute(const Node* leader) const {
    if (followers_refuse_) return;
    tour_.setup.mark(kAnsweredByMark, {{"node", leader ? Json(leader->name()) : Json()}});
  }

  /// The node counts as read if it has led until all reads were answered, or their time was over.
  asio::awaitable<void> ReadOn(Node* node) {
    const std::vector<Node*> one(1, node);
    const std::vector<Op> reads =
        followers_refuse_ ? phase_.calls.UnreadOn(*node) : phase_.calls.reads();
    const int64_t end = phase_.runner.Now() + kTimeToReadReplica;
    const NodeRequests ok =
        co_await phase_.clients.AskEach(one, reads, kTimeToReadReplica, Recorded::kYes);
    const bool whole = ok.size() == reads.size() || (!ok.empty() && phase_.runner.Now() >= end);
    co_await AwaitMissedWrites(phase_, Present());
    const Node* leader = node;
    if (!followers_refuse_) leader = co_await AwaitLeader();
    Attribute(leader == node ? node : nullptr);
    if (!whole || leader != node) co_return;
    answers_[node] = followers_refuse_ ? AnswersThrough(node) : ok.size();
  }

  /// Returns a node that is not away and answers a read; nullptr if none does in time.
  asio::awaitable<Node*> AwaitService() {
    // A leader that has just returned may answer until it hears of its successor.
    constexpr int kAnswersOfFormerLeader = 3;
    Op probe = phase_.calls.reads().front();
    probe.patience = std::max(kSecond / 10, 2 * phase_.calls.slowest_read());
    NodeRequests probes;
    for (Node* node : Present()) probes.push_back({node, probe});
    std::map<Node*, int> in_a_row;
    for (const int64_t since = phase_.runner.Now(); Waits(since);) {
      probes = co_await phase_.clients.AskAll(probes);
      for (NodeRequest& one : probes) {
        int& count = in_a_row[one.node];
        count = one.done.outcome == Outcome::kOk ? count + 1 : 0;
        if (count >= (answers_.contains(one.node) ? kAnswersOfFormerLeader : 1)) co_return one.node;
        one.op.patience += one.op.patience / 2 * (one.done.error == "timeout");  // A slow start?
      }
      co_await Sleep(20ms);
    }
    co_return nullptr;
  }

  asio::awaitable<Node*> AwaitLeader() {
    for (const int64_t since = phase_.runner.Now(); Waits(since);) {
      Node* const serving = co_await AwaitService();
      if (followers_refuse_ || serving == nullptr) co_return serving;
      const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
      if (std::ranges::count(Present(), leader.node) > 0) co_return leader.node;
      if (by_guess_ && !struck_) break;  // The view has waited, and no election is under way.
      co_await Sleep(50ms);
    }
    co_return nullptr;
  }

  /// Returns the next leader; nullptr if there is none in time.
  asio::awaitable<Node*> Replace(Node* old) {
    co_await TakeAway(old);
    if (serves_without_election_) co_await Sleep(std::chrono::nanoseconds(patience_));
    auto wait = by_guess_ ? AwaitService() : AwaitLeader();
    Node* const found = co_await std::move(wait);
    if (followers_refuse_ || (found != nullptr && !by_guess_)) co_return found;
    // Packets show a leader only among three nodes, and a probe may believe one that is cut off.
    while (!away_.empty()) co_await BringBack();
    Node* const leader = co_await AwaitLeader();
    if (leader != old) co_return leader;
    if (found == nullptr || std::exchange(serves_without_election_, true)) co_return nullptr;
    co_return old;
  }

  asio::awaitable<void> TakeAway(Node* leader) {
    const size_t minority = (phase_.nodes.size() - 1) / 2;
    if (away_.size() == minority) co_await BringBack();
    away_.push_back(leader);
    struck_ = true;
    co_await Strike(*leader, true);
  }

  asio::awaitable<void> BringBack() {
    const Node& node = *away_.front();
    away_.pop_front();
    co_await Strike(node, false);
  }

  /// Each node has a fault of its own, but one partition cuts off all that are away.
  asio::awaitable<void> Strike(const Node& node, bool leaves) {
    constexpr const char* kFaults[] = {"none", "partition", "pause", "kill", "shutdown"};
    const std::string fault = kFaults[static_cast<int>(tour_.how)];
    const bool cuts = tour_.how == Handover::kPartition;
    Json value, mark;
    if (!cuts) value["nodes"].push_back(node.name());
    for (const auto& one : tour_.setup.cluster.nodes()) {
      if (cuts) value["groups"][1 - std::ranges::count(away_, one.get())].push_back(one->name());
    }
    const std::string label = cuts ? "" : node.name();
    const Op stop = MakeOp(FaultOperation{false, fault, label}.name());
    const Op start = MakeOp(FaultOperation{true, fault, label}.name(), value);
    NemesisDriver& nemesis = *tour_.setup.nemesis;
    if (!leaves || (cuts && away_.size() > 1)) mark = co_await nemesis.InvokeForAudit(stop);
    if (leaves || (cuts && !away_.empty())) value = co_await nemesis.InvokeForAudit(start);
    if (leaves) mark = value;
    mark["node"] = node.name();
    mark["fault"] = fault;
    tour_.setup.mark(leaves ? kHandoverMark : kHandoverEndedMark, std::move(mark));
  }

  const LeaderTour& tour_;
  const LastPhase& phase_ = tour_.phase;
  StoreView& view_ = *tour_.setup.view;
  const int64_t patience_ = std::clamp(kElectionsAwaited * view_.election_time(),
                                       kShortestWaitForLeader, kLongestWaitForLeader);
  const bool followers_refuse_ = FollowersRefuse();
  const bool by_guess_ = !followers_refuse_ && view_.guesses();
  std::deque<Node*> away_;                 // in the order in which they left
  std::map<const Node*, size_t> answers_;  // of the nodes that have been read
  std::string why_not_ = "a follower may pass its reads on, and no leader showed at the end";
  bool struck_ = false, serves_without_election_ = false;
};

}  // namespace

asio::awaitable<void> ReadEveryReplica(const LeaderTour& tour, AuditRecord* record) {
  TourOfLeaders leaders(tour);
  if (tour.phase.calls.reads().empty() || tour.phase.nodes.size() < 2) co_return;
  const bool applies = co_await leaders.Applies();
  if (!applies) co_return;
  std::exception_ptr error;
  try {
    co_await leaders.VisitAll();
  } catch (...) {
    error = std::current_exception();
  }
  co_await leaders.Heal();
  if (error) std::rethrow_exception(error);
  if (!tour.stop()) leaders.Report(record);
}

}  // namespace cleave
