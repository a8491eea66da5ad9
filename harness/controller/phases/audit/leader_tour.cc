// See leader_tour.h. The history has its faults as marks, because they must not count as the proof
// that a requested fault took effect.
#include "harness/controller/phases/audit/leader_tour.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/controller/phases/final/settling.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/history/verdict_words.h"
#include "harness/record/run_effort.h"
#include "harness/record/summary_record.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using Handover = AuditPlan::Handover;

constexpr int64_t kTimeToReadReplica = 10 * kSecond;
constexpr int64_t kElectionsAwaited = 4;
constexpr int64_t kShortestWaitForLeader = 4 * kSecond, kLongestWaitForLeader = 40 * kSecond;
/// Chance decides each election if all nodes must be back before the leader shows. It also decides
/// many if several groups elect at once.
constexpr size_t kTurnsPerNode = 2, kTurnsPerNodeByChance = 4;
constexpr size_t kProbesOfGroups = 32;

std::string GroupsInWords(const std::vector<std::string>& groups) {
  constexpr size_t kMostNamed = 3;
  if (groups.size() <= kMostNamed) return JoinWithAnd(groups);
  return Format("{} and {}", groups.front(), CountOf(groups.size() - 1, "more group"));
}

class TourOfLeaders {
 public:
  /// `groups` are the replica groups that have just these nodes; "" if the store has none.
  TourOfLeaders(const LeaderTour& tour, const std::vector<std::string>& groups,
                std::vector<Node*> nodes)
      : tour_(tour), first_group_(groups.front()), nodes_(std::move(nodes)) {
    for (const std::string& group : groups) visits_[group];
  }

  asio::awaitable<bool> Applies() const {
    if (tour_.setup.target.Traits().leader.none) co_return false;
    if (grouped_ || followers_refuse_) co_return true;
    if (view_.LacksLeader()) co_return false;
    if (view_.HasLeader() || !CanHandOver()) co_return view_.HasLeader();
    // The faults may have hidden the leader for most of the run.
    const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
    co_return by_guess_ ? leader.node != nullptr : view_.HasLeader();
  }

  asio::awaitable<void> VisitAll() {
    if (!CanHandOver()) co_return NoteWhatWasRead();
    Attribute(nullptr);
    Leaders leaders = co_await AwaitLeaders();
    GiveUpWithout(leaders, "a follower may pass its reads on, and no leader showed at the end");
    const bool by_chance = by_guess_ || visits_.size() > 1;
    const size_t turns = nodes_.size() * (by_chance ? kTurnsPerNodeByChance : kTurnsPerNode);
    for (size_t turn = 0; !leaders.empty() && turn < turns; ++turn) {
      for (Node* node : nodes_) {
        if (CountLed(node, leaders, false) > 0 && !tour_.stop()) co_await ReadOn(node, leaders);
      }
      std::erase_if(leaders, [this](const auto& led) { return !IsOpen(visits_.at(led.first)); });
      if (tour_.stop() || leaders.empty()) break;
      if (const std::string why = tour_.why_cut_short(); !why.empty())
        co_return GiveUpWithout({}, why);
      Node* const old =
          std::ranges::max(nodes_, {}, [&](Node* node) { return CountLed(node, leaders, true); });
      // If no leader has been read, each has lost the lead by itself.
      auto next = CountLed(old, leaders, true) > 0 ? Replace(old, leaders) : AwaitLeaders();
      leaders = co_await std::move(next);
      GiveUpWithout(leaders, Format("no other node took the lead within {}", Duration(patience_)));
    }
    const auto stuck = std::ranges::find_if(visits_, [](auto& one) { return one.second.given_up; });
    const bool goes_on = struck_ && !tour_.stop() && tour_.why_cut_short().empty();
    if (stuck != visits_.end() && goes_on) co_await FindHaltedNodes(stuck->first);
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

  /// Groups with the same outcome are named together.
  void Report(AuditRecord* record) const {
    using Names = std::vector<std::string>;
    std::map<Names, Names> by_read;
    std::map<std::pair<Names, std::string>, Names> by_unread;
    size_t fewest = SIZE_MAX;
    for (const auto& [node, answers] : answers_) fewest = std::min(fewest, answers);
    for (const auto& [group, visit] : visits_) {
      Names read, unread;
      for (const Node* node : nodes_) {
        (visit.read.contains(node) ? read : unread).push_back(node->name());
      }
      if (read.size() > 1 && CanHandOver()) by_read[read].push_back(group);
      if (!unread.empty()) by_unread[{unread, visit.why_not}].push_back(group);
    }
    for (const auto& [read, groups] : by_read) {
      record->Passed(Format("{} led {}in turn{}, and each answered {}", Join(read),
                            grouped_ ? GroupsInWords(groups) + " " : "",
                            by_guess_ ? ", as their packets suggest" : "",
                            CountOf(fewest, "final read")));
    }
    if (!halted_.empty()) {
      record->Unfinished(Format("whether {} ever serves again", Join(halted_)),
                         "a majority serves only if it does not need that node, which may have "
                         "halted, or have no vote");
    }
    for (const auto& [unread, groups] : by_unread) {
      const std::string of_groups = grouped_ ? Format("{} on ", GroupsInWords(groups)) : "";
      record->NotOffered(Format("the data of {}{}", of_groups, Join(unread.first)), unread.second);
    }
  }

 private:
  using Leaders = std::map<std::string, Node*>;  // by group; it lacks those without one
  /// The tour as one group has seen it.
  struct Visit {
    std::set<const Node*> read;  // while they led
    std::string why_not = "several elections brought no lasting lead there";
    bool given_up = false;
  };

  bool IsOpen(const Visit& visit) const {
    return !visit.given_up && visit.read.size() < nodes_.size();
  }
  void GiveUpWithout(const Leaders& leaders, const std::string& why) {
    for (auto& [group, visit] : visits_) {
      if (IsOpen(visit) && !leaders.contains(group)) visit = {visit.read, why, true};
    }
  }
  /// The groups that the node leads, and in which it has been read, or has not.
  ptrdiff_t CountLed(const Node* node, const Leaders& leaders, bool read) const {
    return std::ranges::count_if(leaders, [&](const auto& led) {
      return led.second == node && visits_.at(led.first).read.contains(node) == read;
    });
  }

  /// Without a handover, the final reads are all that the run has.
  void NoteWhatWasRead() {
    for (auto& [group, visit] : visits_) {
      for (const Node* node : nodes_) {
        const Node* const leader = grouped_ ? LeaderOfGroup(group) : view_.leader().node;
        if (followers_refuse_ ? AnswersThrough(node) > 0 : node == leader) visit.read.insert(node);
      }
      visit.why_not =
          followers_refuse_ ? "a follower answers no reads" : "a follower may pass its reads on";
      visit.why_not += ", and this run cannot make it lead";
    }
    Attribute(view_.leader().node);
  }

  /// Fewer than three nodes have no majority without their leader.
  bool CanHandOver() const { return tour_.how != Handover::kNone && nodes_.size() >= 3; }
  size_t AnswersThrough(const Node* node) const {
    return phase_.calls.reads().size() - phase_.calls.UnreadOn(*node).size();
  }
  bool FollowersRefuse() const {
    const Target& target = tour_.setup.target;
    if (target.ClientsFollowLeader() || target.Traits().client_chooses_node) return false;
    if (grouped_) return false;  // A node may answer for another group.
    const auto answered = [this](const Node* node) { return AnswersThrough(node) > 0; };
    if (view_.serving() != StoreView::Serving::kUnknown || view_.LacksLeader()) {
      return view_.serving() == StoreView::Serving::kLeaderOnly;
    }
    return std::ranges::count_if(nodes_, answered) == 1;
  }
  std::vector<Node*> Present() const {
    std::vector<Node*> nodes = nodes_;
    std::erase_if(nodes, [this](Node* node) { return std::ranges::contains(away_, node); });
    return nodes;
  }
  bool Waits(int64_t since) const {
    return phase_.runner.Now() - since < patience_ && !tour_.stop();
  }
  void Attribute(const Node* leader) const {
    if (followers_refuse_) return;
    // The leader of a group answers only for the keys of that group.
    const bool known = leader != nullptr && !grouped_;
    tour_.setup.mark(kAnsweredByMark, {{"node", known ? Json(leader->name()) : Json()}});
  }
  const ReplicaGroup* Group(const std::string& name) const {
    return view_.groups().shape().Find(name);
  }
  Node* LeaderOfGroup(const std::string& name) const {
    const ReplicaGroup* const group = Group(name);
    const auto leader = std::ranges::find(nodes_, group ? group->leader : "", &Node::name);
    return leader == nodes_.end() ? nullptr : *leader;
  }
  /// Of the open groups, and only nodes that are present.
  asio::awaitable<Leaders> AskForLeaders() const {
    Leaders leaders;
    if (grouped_) {
      co_await view_.groups().Ask();
      for (const auto& [group, visit] : visits_) {
        if (IsOpen(visit)) leaders[group] = LeaderOfGroup(group);
      }
    } else {
      const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
      leaders[""] = leader.node;
    }
    const std::vector<Node*> present = Present();
    std::erase_if(leaders,
                  [&](const auto& led) { return !std::ranges::count(present, led.second); });
    co_return leaders;
  }
  /// Whether each group keeps its majority if this node leaves too.
  bool MayLeave(const Node& node) const {
    if (!grouped_) return std::ssize(away_) < MinorityOf(static_cast<int>(nodes_.size()));
    NodeSet away = {node.name()};
    for (const Node* other : away_) away.insert(other->name());
    return view_.groups().shape().LosesMajority(away) == nullptr;
  }

  /// The node counts as read in each group that it has led until all reads were answered, or their
  /// time was over.
  asio::awaitable<void> ReadOn(Node* node, Leaders before) {
    const std::vector<Node*> one(1, node);
    const std::vector<Op> reads =
        followers_refuse_ ? phase_.calls.UnreadOn(*node) : phase_.calls.reads();
    const int64_t end = phase_.runner.Now() + kTimeToReadReplica;
    const NodeRequests ok =
        co_await phase_.clients.AskEach(one, reads, kTimeToReadReplica, Recorded::kYes);
    const bool whole = ok.size() == reads.size() || (!ok.empty() && phase_.runner.Now() >= end);
    const std::vector<OpenRead> open = co_await SettleFinalReads(phase_, Present());
    const bool settled = std::ranges::all_of(open, &OpenRead::answered);
    Leaders after = before;
    if (!followers_refuse_) after = co_await AwaitLeaders();
    std::erase_if(after,
                  [&](const auto& led) { return led.second != node || before[led.first] != node; });
    Attribute(after.empty() ? nullptr : node);
    if (!whole || !settled || after.empty()) co_return;
    answers_[node] = followers_refuse_ ? AnswersThrough(node) : ok.size();
    for (const auto& [group, leader] : after) visits_.at(group).read.insert(node);
  }

  /// Returns a node that is not away and answers a read; nullptr if none does in time.
  asio::awaitable<Node*> AwaitService(size_t read = 0) {
    // A leader that has just returned may answer until it hears of its successor.
    constexpr int kAnswersOfFormerLeader = 3;
    Op probe = phase_.calls.reads().at(read);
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

  /// Waits until each open group has a leader, and returns those that have one in time.
  asio::awaitable<Leaders> AwaitLeaders() {
    const auto open =
        std::ranges::count_if(visits_, [this](const auto& visit) { return IsOpen(visit.second); });
    Leaders leaders;
    for (const int64_t since = phase_.runner.Now(); Waits(since);) {
      Node* const serving = co_await AwaitService();
      if (serving == nullptr) co_return Leaders();
      if (followers_refuse_) {
        leaders[""] = serving;
        break;
      }
      leaders = co_await AskForLeaders();
      if (std::ssize(leaders) == open) break;
      if (by_guess_ && !struck_) break;  // The view has waited, and no election is under way.
      co_await Sleep(50ms);
    }
    co_return leaders;
  }

  /// Returns the next leaders. `before` are the last ones.
  asio::awaitable<Leaders> Replace(Node* old, Leaders before) {
    co_await TakeAway(old);
    if (serves_without_election_) co_await Sleep(std::chrono::nanoseconds(patience_));
    Leaders leaders;
    bool served = false;
    if (by_guess_) {
      const Node* const serving = co_await AwaitService();
      served = serving != nullptr;
    } else {
      leaders = co_await AwaitLeaders();
      if (followers_refuse_ || leaders.size() == before.size()) co_return leaders;
    }
    // Packets show a leader only among three nodes, and a probe may believe one that is cut off.
    while (!away_.empty()) co_await BringBack();
    leaders = co_await AwaitLeaders();
    const auto stays = [&](const auto& led) {
      return led.second == old && before[led.first] == old;
    };
    const bool none_moved = std::ranges::count_if(leaders, stays) >= CountLed(old, before, true);
    if (none_moved && (!served || std::exchange(serves_without_election_, true))) {
      std::erase_if(leaders, stays);
    }
    co_return leaders;
  }

  /// No other node has taken the lead. That is by design if the store has a fixed primary. But a
  /// replica may also have halted while its process lives on. So each minority of the followers is
  /// taken away in turn. Equal followers are all needed or all dispensable, but a halted one leaves
  /// the leader without a quorum when the others are away.
  asio::awaitable<void> FindHaltedNodes(std::string group) {
    while (!away_.empty()) co_await BringBack();
    const RecoveryPhase& with = phase_.recovery;
    co_await WaitUntilReady(with.cluster, with.target, patience_, with.give_up, true);
    for (auto& [name, visit] : visits_) visit.given_up = name != group;  // Its leader is needed.
    const Leaders leaders = co_await AwaitLeaders();
    if (leaders.empty()) co_return;
    Node* const leader = leaders.begin()->second;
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
      // Nobody says which keys a group has, so several are read.
      const size_t probes = std::min(grouped_ ? kProbesOfGroups : 1, phase_.calls.reads().size());
      const Node* serving = leader;
      for (size_t i = 0; i < probes && serving != nullptr; ++i) serving = co_await AwaitService(i);
      (serving != nullptr ? served : stalled) = true;
      std::erase_if(suspects, [&](Node* node) {
        return (std::ranges::contains(away_, node)) != (serving != nullptr);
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
  const std::string first_group_;
  const bool grouped_ = !first_group_.empty();
  const std::vector<Node*> nodes_;
  const LastPhase& phase_ = tour_.phase;
  StoreView& view_ = *tour_.setup.view;
  const int64_t patience_ = std::clamp(kElectionsAwaited * view_.election_time(),
                                       kShortestWaitForLeader, kLongestWaitForLeader);
  const bool followers_refuse_ = FollowersRefuse();
  const bool by_guess_ = grouped_ ? Group(first_group_) && Group(first_group_)->guessed
                                  : !followers_refuse_ && view_.guesses();
  Handover how_ = tour_.how;
  std::vector<std::string> halted_;
  std::deque<Node*> away_;                 // in the order in which they left
  std::map<const Node*, size_t> answers_;  // of the nodes that have been read
  std::map<std::string, Visit> visits_;    // by group
  bool struck_ = false, serves_without_election_ = false;
};

asio::awaitable<void> VisitGroups(const LeaderTour& tour, std::vector<std::string> groups,
                                  std::vector<Node*> nodes, AuditRecord* record) {
  TourOfLeaders leaders(tour, groups, std::move(nodes));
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
  const std::vector<std::string> no_group(1);
  if (!shape.grouped()) co_return co_await VisitGroups(tour, no_group, tour.phase.nodes, record);
  if (tour.setup.target.Traits().leader.none) co_return;
  // A guessed leader shows in another way.
  std::map<std::pair<NodeSet, bool>, std::vector<std::string>> tours;
  for (const ReplicaGroup& group : shape.groups) {
    tours[{group.members, group.guessed}].push_back(group.name);
  }
  for (const auto& [alike, groups] : tours) {
    const NodeSet& names = alike.first;
    std::vector<Node*> members = tour.phase.nodes;
    std::erase_if(members, [&names](Node* node) { return !names.contains(node->name()); });
    if (members.size() < names.size()) {
      record->NotOffered(Format("the replicas of {}", GroupsInWords(groups)),
                         "some of them take no requests");
    } else if (members.size() > 1 && !tour.stop()) {
      co_await VisitGroups(tour, groups, members, record);
    }
  }
}

}  // namespace cleave
