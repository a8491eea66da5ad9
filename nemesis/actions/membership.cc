// See membership.h. Removals are sent without regard to other faults. The way back is careful,
// because an empty server votes for anybody, even for a node that still has an old list of members:
//
//   1. A removal with an unknown outcome is repeated until it is certain.
//   2. All remaining members must serve, so that they know the present list.
//   3. All removed nodes lose their disks, before the first of them starts again.
//   4. One after the other, they start, join and catch up.
#include "nemesis/actions/membership.h"

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/words.h"
#include "harness/run/faults/membership_rules.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/on_node.h"
#include "harness/run/sleep.h"
#include "nemesis/choice.h"
#include "nemesis/settle.h"

namespace cleave {
namespace {

using NodeList = std::vector<std::string>;

enum class Standing {
  kMember,
  kLeaving,  // the outcome of its removal is unknown
  kRemoved,  // its server may still run, with its old data
  kEmpty,    // it has lost its disk
  kJoining,  // the outcome of its addition is unknown
  kJoined,   // a member that does not serve yet
};

/// A store that rejects so many removals in a row without a fault has too few members for them.
constexpr int kRejectionsOfHealthyStore = 5;
/// A stop that waits holds up the stop of the fault that may be in the way.
constexpr std::chrono::seconds kPatienceUnderFaults{5};
constexpr std::chrono::seconds kTimeToStopLeaver{5};

bool StopsLeavers(const FaultContext& context) {
  const auto* rules = context.target.membership_rules();
  return rules != nullptr && rules->StopsBeforeLeave();
}

/// Nodes without clients, such as monitors, are no members.
NodeList PossibleMembers(const FaultContext& context) {
  const bool has_roles = context.actions != nullptr && !context.actions->roles.empty();
  NodeList names;
  for (int i = 0; i < context.StoreNodes(); ++i) {
    if (has_roles && !context.actions->roles[i].clients) continue;
    names.push_back(context.cluster.nodes()[i]->name());
  }
  return names;
}

class MembershipWork : public ActionWork {
 public:
  MembershipWork(FaultContext& context, const StoreAction& action, const Json& parameters)
      : ActionWork(context, action, parameters),
        board_(*context.actions),
        leavers_(parameters["nodes"].get<NodeList>()),
        across_elections_(parameters.value(kAcrossElections, false)) {
    for (const std::string& name : PossibleMembers(context)) standings_[name] = kMember;
  }

  Status CheckWorthAwaiting() const override {
    const auto since = std::max(*stopped, progressed_);
    const std::chrono::milliseconds patience =
        board_.nodes_away ? kPatienceUnderFaults : action.timeout;
    if (board_.active_faults == 0 || ActionClock::now() < since + patience) return {};
    return std::unexpected(
        Format("the members are not back, and another fault is still active: {}", undone.output));
  }

  void AddEvidence(Evidence* evidence) const override {
    evidence->update(Members());
    if (!lost_files_.empty()) (*evidence)["lost-files"] = lost_files_;
  }

 private:
  using enum Standing;

  /// No removal waits for the answer to another, so that the leader has several changes at once.
  asio::awaitable<void> Do() override {
    BeginRun();
    const std::function<asio::awaitable<void>(Node&)> remove = [this](Node& leaver) {
      return RemoveInTurn(leaver);
    };
    co_await ForNamedNodes(context.cluster, leavers_, remove);
    ++runs;
    if (leavers_.size() == 1) co_await Insist(NodeNamed(leavers_[0]));
  }

  /// A store may refuse a change for a while, as during an election. Several removals are not
  /// repeated here, because they would take the quorum from the side that other faults spare.
  asio::awaitable<void> Insist(Node& leaver) {
    const ActionClock::time_point end = ActionClock::now() + action.timeout;
    while (succeeded == 0 && ActionClock::now() < end) {
      co_await Rest(2 * kFirstRest);
      if (stopped || board_.scene_held) co_return;
      Node* const receiver = co_await ChooseReceiver();
      if (receiver != nullptr) co_await Change({MemberChange::kLeave, leaver, *receiver});
    }
  }

  asio::awaitable<void> RemoveInTurn(Node& leaver) {
    while (leavers_[turn_] != leaver.name()) co_await Sleep(kActionPoll);
    if (turn_ == 0) {
      receiver_ = co_await ChooseReceiver();
    } else if (across_elections_) {
      receiver_ = co_await AwaitNewLeader();
    }
    ++turn_;
    if (receiver_ != nullptr) co_await Change({MemberChange::kLeave, leaver, *receiver_});
  }

  asio::awaitable<void> Undo() override {
    const ActionClock::time_point began = progressed_ = ActionClock::now();
    auto rest = kFirstRest;
    while (With({kMember}).size() < standings_.size()) {
      while (board_.scene_held && !stopped) co_await Sleep(kActionPoll);
      const bool advanced = co_await TakeStepBack();
      if (advanced) {
        progressed_ = ActionClock::now();
        rest = kFirstRest;
      } else if (board_.hurry || (board_.active_faults == 0 && GivesUp(progressed_))) {
        break;
      } else {
        co_await Sleep(rest);
        rest = std::min(rest + kFirstRest, kLongestRest / 2);
      }
    }
    // If a new member never serves, the check of the recovery says so.
    undone.succeeded = With({kMember, kJoined}).size() == standings_.size();
    undone.milliseconds = (ActionClock::now() - began) / std::chrono::milliseconds(1);
  }

  /// Returns whether a node has come closer to being a member. If not, `undone` says why.
  asio::awaitable<bool> TakeStepBack() {
    try {
      for (const Standing standing : {kJoined, kJoining, kEmpty}) {
        const NodeList newcomers = With({standing});
        if (!newcomers.empty()) co_return co_await Admit(NodeNamed(newcomers[0]));
      }
      const NodeList unknown = With({kLeaving});
      const bool too_few = rejections_ >= kRejectionsOfHealthyStore && !With({kRemoved}).empty();
      if (unknown.empty() || too_few) co_return co_await WipeRemoved();

      Node& leaver = NodeNamed(unknown[random_.Below(unknown.size())]);
      const bool left = co_await Send(MemberChange::kLeave, leaver);
      rejections_ = left || board_.active_faults > 0 ? 0 : rejections_ + 1;
      co_return left;
    } catch (const std::exception& error) {
      undone.output = error.what();
    }
    co_return false;
  }

  asio::awaitable<bool> WipeRemoved() {
    NodeList members = With({kMember, kLeaving});
    for (const std::string& name : members) co_await RequireService(NodeNamed(name));
    const NodeList removed = With({kRemoved});
    const ActionBoard::ServerClaim claim(board_, removed);
    for (const std::string& name : removed) co_await NodeNamed(name).Kill();
    co_await SettleCluster(context.cluster);
    for (const std::string& name : removed) {
      members.push_back(name);
      context.target.PrepareToJoin(NodeNamed(name), members);
      const int64_t files = co_await WipeOn(NodeNamed(name));
      lost_files_[name] = files;
    }
    for (const std::string& name : removed) {
      standings_[name] = kEmpty;
      Record("wipe", NodeNamed(name), {.succeeded = true}, Members());
    }
    rejections_ = 0;
    co_return true;
  }

  /// Some servers must run before they can join, and others exit until they have joined.
  asio::awaitable<bool> Admit(Node& newcomer) {
    if (!newcomer.Running()) {
      const ActionBoard::ServerClaim claim(board_, NodeList(1, newcomer.name()));
      co_await context.holds.Start(context.target, newcomer);
    }
    if (standings_[newcomer.name()] != kJoined) {
      co_return co_await Send(MemberChange::kJoin, newcomer);
    }
    co_await RequireService(newcomer);
    standings_[newcomer.name()] = kMember;
    co_return true;
  }

  asio::awaitable<void> RequireService(Node& member) const {
    const bool ready = co_await context.target.Ready(member);
    if (!ready) throw FaultError(Format("{} does not serve", member.name()));
  }

  asio::awaitable<bool> Send(MemberChange::Step step, Node& changed) {
    Node* const receiver = co_await ChooseReceiver();
    if (receiver == nullptr) throw FaultError("no member is running");
    co_return co_await Change({step, changed, *receiver});
  }

  /// Returns whether the change is certain.
  asio::awaitable<bool> Change(MemberChange change) {
    const bool leaves = change.step == MemberChange::kLeave;
    const std::string step = leaves ? "leave" : "join";
    Standing& standing = standings_[change.node.name()];
    standing = leaves ? kLeaving : kJoining;
    Result result = {.succeeded = true};
    if (leaves && StopsLeavers(context)) result = co_await Attempt(StopLeaver(change.node));
    if (result.succeeded) result = co_await Attempt(context.target.ChangeMembers(change));
    if (result.succeeded) standing = leaves ? kRemoved : kJoined;

    if (leaves && (result.succeeded || succeeded == 0)) done = result;
    if (leaves && result.succeeded) ++succeeded;
    if (!result.succeeded) {
      undone.output = Format("\"{}\" of {}: {}", step, change.node.name(), result.output);
    }
    Json more = Members();
    more["through"] = change.leader.name();
    const bool late = std::chrono::milliseconds(result.milliseconds) >= action.timeout;
    if (late && !result.succeeded) more["timed-out"] = true;
    Record(step, change.node, result, more);
    co_return result.succeeded;
  }

  /// Another fault may have started the server again, so this precedes every attempt.
  asio::awaitable<std::string> StopLeaver(Node& leaver) {
    while (board_.fault_at_work || board_.servers_claimed) co_await Sleep(kActionPoll);
    if (!leaver.Running()) co_return "";
    const ActionBoard::ServerClaim claim(board_, NodeList(1, leaver.name()));
    co_await context.target.Stop(leaver, kTimeToStopLeaver);
    Record("stop", leaver, {.succeeded = true}, Members());
    co_return "";
  }

  /// Any node that claims to lead, or else any member. Returns nullptr if none of them runs.
  asio::awaitable<Node*> ChooseReceiver() {
    NodeList names = co_await Claimants();
    const auto is_stopped_first = [this](const std::string& name) {
      return StopsLeavers(context) && std::ranges::contains(leavers_, name);
    };
    std::erase_if(names, is_stopped_first);
    if (names.empty()) names = Awake(With({kMember, kJoined}));
    std::erase_if(names, is_stopped_first);
    if (names.empty()) co_return nullptr;
    const std::string name = names[random_.Below(names.size())];
    asked_.insert(name);
    co_return &NodeNamed(name);
  }

  /// Returns nullptr if there is no election in time.
  asio::awaitable<Node*> AwaitNewLeader() {
    const ActionClock::time_point end = ActionClock::now() + action.timeout;
    while (!stopped && ActionClock::now() < end) {
      const NodeList claimants = co_await Claimants();
      for (const std::string& name : claimants) {
        if (asked_.insert(name).second) co_return &NodeNamed(name);
      }
      co_await Sleep(4 * kActionPoll);
    }
    co_return nullptr;
  }

  asio::awaitable<NodeList> Claimants() {
    NodeList claimants;
    const std::function<asio::awaitable<void>(Node&)> ask =
        [&](Node& asked) -> asio::awaitable<void> {
      try {
        const bool leads = co_await context.target.Leads(asked);
        if (leads) claimants.push_back(asked.name());
      } catch (const std::exception& error) {
        undone.output = error.what();
      }
    };
    const NodeList candidates = Awake(With({kMember, kLeaving, kRemoved, kJoined}));
    co_await ForNamedNodes(context.cluster, candidates, ask);
    std::ranges::sort(claimants);
    co_return claimants;
  }

  /// A paused server would act on a request long after Cleave has given up on it.
  NodeList Awake(NodeList names) const {
    std::erase_if(names, [this](const std::string& name) {
      return !NodeNamed(name).Running() || HasStoppedProcess(NodeNamed(name));
    });
    return names;
  }

  NodeList With(const std::set<Standing>& wanted) const {
    NodeList names;
    for (const auto& [name, standing] : standings_) {
      if (wanted.contains(standing)) names.push_back(name);
    }
    return names;
  }

  Json Members() const {
    Json json;
    json["members"] = With({kMember, kJoined});
    const NodeList unknown = With({kLeaving, kJoining});
    if (!unknown.empty()) json["unknown"] = unknown;
    return json;
  }

  Node& NodeNamed(const std::string& name) const { return FindNode(context.cluster, name); }

  ActionBoard& board_;
  const NodeList leavers_;
  const bool across_elections_;
  std::map<std::string, Standing> standings_;
  size_t turn_ = 0;              // the leaver whose removal is sent next
  Node* receiver_ = nullptr;     // of the removal before it
  std::set<std::string> asked_;  // the nodes that have got a change
  int rejections_ = 0;
  ActionClock::time_point progressed_;
  Json lost_files_ = Json::object();  // by node
};

}  // namespace

size_t PlanRemovals(FaultContext& context, Json* parameters) {
  if (!parameters->value(kAcrossElections, Json(false)).is_boolean()) {
    throw FaultError(Format("\"{}\" must be true or false", kAcrossElections));
  }
  const NodeList members = PossibleMembers(context);
  size_t count = 1;
  if (parameters->contains("nodes")) {
    count = NodesFromJson(context.cluster, (*parameters)["nodes"], "nodes").size();
    for (const std::string& name : (*parameters)["nodes"].get<NodeList>()) {
      if (std::ranges::contains(members, name)) continue;
      throw FaultError(Format("{} cannot leave, because the members are {}", name, Join(members)));
    }
  } else if (!parameters->contains("shape")) {
    (*parameters)["shape"] = context.random.Chance(0.4) ? "leader" : "one";
    // Two members stay, because a crash can leave a cluster stuck that goes from two to one.
    if (members.size() >= 4 && context.random.Chance(0.5)) count = 2;
  }
  if (members.size() < 2) throw FaultError("membership needs three nodes or more");
  if (count >= members.size()) throw FaultError("at least one node must stay a member");

  // Servers that are stopped cannot vote for their removal, so a majority has to run on.
  const size_t minority = std::max<size_t>(1, (members.size() - 1) / 2);
  if (!StopsLeavers(context) || count <= minority) return count;
  if (parameters->contains("nodes")) {
    NodeList named = (*parameters)["nodes"].get<NodeList>();
    named.resize(minority);
    (*parameters)["nodes"] = named;
  }
  return minority;
}

std::shared_ptr<ActionWork> MakeMembershipWork(FaultContext& context, const StoreAction& action,
                                               const Json& parameters) {
  return std::make_shared<MembershipWork>(context, action, parameters);
}

}  // namespace cleave
