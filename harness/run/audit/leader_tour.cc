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
  /// `group` is the replica group of the nodes; "" if the store has none.
  TourOfLeaders(const LeaderTour& tour, std::string group, std::vector<Node*> nodes)
      : tour_(tour), group_(std::move(group)), nodes_(std::move(nodes)) {}

  asio::awaitable<bool> Applies() const {
    if (!group_.empty() || followers_refuse_) co_return true;
    if (view_.HasLeader() || !CanHandOver()) co_return view_.HasLeader();
    // The faults may have hidden the leader for most of the run.
    const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
    co_return by_guess_ ? leader.node != nullptr : view_.HasLeader();
  }

  asio::awaitable<void> VisitAll() {
    if (!CanHandOver() && followers_refuse_) {
      for (const Node* node : nodes_) {
        if (AnswersThrough(node) > 0) answers_[node] = AnswersThrough(node);
      }
      why_not_ = "a follower answers no reads, and this run cannot make it lead";
      co_return;
    }
    if (!CanHandOver()) {
      const Node* const leader = group_.empty() ? view_.leader().node : LeaderOfGroup();
      if (leader != nullptr) answers_[leader] = phase_.calls.reads().size();
      Attribute(leader);
      why_not_ = "a follower may pass its reads on, and this run cannot make it lead";
      co_return;
    }
    Attribute(nullptr);
    Node* leader = co_await AwaitLeader();
    const size_t turns = nodes_.size() * (by_guess_ ? kTurnsPerNodeByChance : kTurnsPerNode);
    for (size_t turn = 0; leader != nullptr && turn < turns; ++turn) {
      why_not_ = "several elections brought no lasting lead there";
      if (!answers_.contains(leader)) co_await ReadOn(leader);
      if (tour_.stop() || answers_.size() == nodes_.size()) co_return;
      // If it has not been read, it has lost the lead by itself.
      auto next = answers_.contains(leader) ? Replace(leader) : AwaitLeader();
      leader = co_await std::move(next);
      if (leader == nullptr) why_not_ = "no other node took the lead within " + Duration(patience_);
    }
    if (leader == nullptr && struck_) co_await FindHaltedNodes();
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
    for (const Node* node : nodes_) {
      (answers_.contains(node) ? read : unread).push_back(node->name());
      if (answers_.contains(node)) fewest = std::min(fewest, answers_.at(node));
    }
    if (read.size() > 1 && CanHandOver()) {
      record->Passed(Join(read) + " led " + (group_.empty() ? "" : group_ + " ") + "in turn" +
                     (by_guess_ ? ", as their packets suggest" : "") +
                     ", and each answered " + CountOf(fewest, "final read"));
    }
    if (!halted_.empty()) {
      record->Unfinished("whether " + Join(halted_) + " ever serves again",
                         "a majority serves only if it does not need that node, which may have "
                         "halted, or have no vote");
    }
    const std::string of_group = group_.empty() ? "" : group_ + " on ";
    if (!unread.empty()) record->NotOffered("the data of " + of_group + Join(unread), why_not_);
  }

 private:
  /// Fewer than three nodes have no majority without their leader.
  bool CanHandOver() const { return tour_.how != Handover::kNone && nodes_.size() >= 3; }
  size_t AnswersThrough(const Node* node) const {
    return phase_.calls.reads().size() - phase_.calls.UnreadOn(*node).size();
  }
  bool FollowersRefuse() const {
    const Target& target = tour_.setup.target;
    if (target.ClientsFollowLeader() || target.Traits().client_chooses_node) return false;
    if (!group_.empty()) return false;  // A node may answer for another group.
    const auto answered = [this](const Node* node) { return AnswersThrough(node) > 0; };
    return view_.serving() == StoreView::Serving::kLeaderOnly ||
           std::ranges::count_if(nodes_, answered) == 1;
  }
  std::vector<Node*> Present() const {
    std::vector<Node*> nodes = nodes_;
    std::erase_if(nodes, [this](Node* node) { return std::ranges::count(away_, node) > 0; });
    return nodes;
  }
  bool Waits(int64_t since) const {
    return phase_.runner.Now() - since < patience_ && !tour_.stop();
  }
  void Attribute(const Node* leader) const {
    if (followers_refuse_) return;
    // The leader of a group answers only for the keys of that group.
    const bool known = leader != nullptr && group_.empty();
    tour_.setup.mark(kAnsweredByMark, {{"node", known ? Json(leader->name()) : Json()}});
  }
  const ReplicaGroup* Group() const { return view_.groups().shape().Find(group_); }
  Node* LeaderOfGroup() const {
    const auto leader = std::ranges::find(nodes_, Group() ? Group()->leader : "", &Node::name);
    return leader == nodes_.end() ? nullptr : *leader;
  }
  asio::awaitable<Node*> AskForLeader() const {
    if (group_.empty()) {
      const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
      co_return leader.node;
    }
    co_await view_.groups().Ask();
    co_return LeaderOfGroup();
  }
  /// Whether each group keeps its majority if this node leaves too.
  bool MayLeave(const Node& node) const {
    if (group_.empty()) return std::ssize(away_) < MinorityOf(static_cast<int>(nodes_.size()));
    NodeSet away = {node.name()};
    for (const Node* other : away_) away.insert(other->name());
    return view_.groups().shape().LosesMajority(away) == nullptr;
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
      Node* const leader = co_await AskForLeader();
      if (std::ranges::count(Present(), leader) > 0) co_return leader;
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

  /// No other node has taken the lead. That is by design if the store has a fixed primary. But a
  /// replica may also have halted while its process lives on. So each minority of the followers is
  /// taken away in turn. Equal followers are all needed or all dispensable, but a halted one leaves
  /// the leader without a quorum when the others are away.
  asio::awaitable<void> FindHaltedNodes() {
    if (view_.groups().shape().groups.size() > 1) co_return;  // The probe may be of another group.
    while (!away_.empty()) co_await BringBack();
    const RecoveryPhase& with = phase_.recovery;
    co_await WaitUntilReady(with.cluster, with.target, patience_, with.give_up, true);
    Node* const leader = co_await AwaitLeader();
    if (leader == nullptr) co_return;
    std::vector<Node*> followers = nodes_;
    std::erase(followers, leader);
    std::vector<Node*> suspects = followers;
    // A restart would cure the node.
    if (how_ != Handover::kPartition) how_ = Handover::kPause;
    bool served = false, stalled = false;
    for (size_t first = 0; first < followers.size() && !suspects.empty() && !tour_.stop();
         ++first) {
      for (size_t i = first; MayLeave(*followers[i % followers.size()]); ++i) {
        co_await TakeAway(followers[i % followers.size()]);
      }
      co_await Sleep(std::chrono::nanoseconds(patience_ / 2));  // until the leader's lease is over
      const Node* const serving = co_await AwaitService();
      (serving != nullptr ? served : stalled) = true;
      std::erase_if(suspects, [&](Node* node) {
        return (std::ranges::count(away_, node) > 0) != (serving != nullptr);
      });
      while (!away_.empty()) co_await BringBack();
      co_await AwaitService();
    }
    for (const Node* node : suspects) {
      if (served && stalled) halted_.push_back(node->name());
    }
  }

  asio::awaitable<void> TakeAway(Node* leader) {
    while (!away_.empty() && !MayLeave(*leader)) co_await BringBack();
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
    const std::string fault = kFaults[static_cast<int>(how_)];
    const bool cuts = how_ == Handover::kPartition;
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
  const std::string group_;
  const std::vector<Node*> nodes_;
  const LastPhase& phase_ = tour_.phase;
  StoreView& view_ = *tour_.setup.view;
  const int64_t patience_ = std::clamp(kElectionsAwaited * view_.election_time(),
                                       kShortestWaitForLeader, kLongestWaitForLeader);
  const bool followers_refuse_ = FollowersRefuse();
  const bool by_guess_ =
      group_.empty() ? !followers_refuse_ && view_.guesses() : Group() && Group()->guessed;
  Handover how_ = tour_.how;
  std::vector<std::string> halted_;
  std::deque<Node*> away_;                 // in the order in which they left
  std::map<const Node*, size_t> answers_;  // of the nodes that have been read
  std::string why_not_ = "a follower may pass its reads on, and no leader showed at the end";
  bool struck_ = false, serves_without_election_ = false;
};

asio::awaitable<void> VisitGroup(const LeaderTour& tour, std::string group,
                                 std::vector<Node*> nodes, AuditRecord* record) {
  TourOfLeaders leaders(tour, std::move(group), std::move(nodes));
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

}  // namespace

asio::awaitable<void> ReadEveryReplica(const LeaderTour& tour, AuditRecord* record) {
  if (tour.phase.calls.reads().empty()) co_return;
  const StoreShape shape = tour.setup.view->groups().shape();
  if (!shape.grouped() && tour.phase.nodes.size() < 2) co_return;
  if (!shape.grouped()) co_return co_await VisitGroup(tour, "", tour.phase.nodes, record);
  if (tour.setup.target.Traits().leader.none) co_return;
  for (const ReplicaGroup& group : shape.groups) {
    std::vector<Node*> members = tour.phase.nodes;
    std::erase_if(members, [&](Node* node) { return !group.members.contains(node->name()); });
    if (std::ssize(members) < group.size()) {
      record->NotOffered("the replicas of " + group.name, "some of them take no requests");
    } else if (members.size() > 1 && !tour.stop()) {
      co_await VisitGroup(tour, group.name, members, record);
    }
  }
}

}  // namespace cleave
