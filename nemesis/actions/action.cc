// See action.h. A start begins the work and returns at once. A stop waits for the work to end. An
// action took effect if one of its runs succeeded, and it has healed when it is undone.
#include "nemesis/actions/action.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/status.h"
#include "harness/base/suggest.h"
#include "harness/run/nodes/on_node.h"
#include "nemesis/actions/action_work.h"
#include "nemesis/actions/membership.h"
#include "nemesis/actions/moves.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

/// A server may end only a moment after the command that has told it to.
constexpr std::chrono::seconds kTimeToExitAfterAction{5};

class ActionFault : public Fault {
 public:
  explicit ActionFault(std::string name) : name_(std::move(name)) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    std::vector<std::string_view> known = {"shape", "nodes", "instead-of", kEveryMs, kUndoAfterMs};
    if (ChangesMembers(context)) known.emplace_back(kAcrossElections);
    const StoreAction* const action = ActionOf(context);
    if (action == nullptr || IsMove(*action)) known.insert(known.end(), {"from", "to", "key"});
    RequireMembers(parameters, known);
    if (action != nullptr) co_await ChooseMove(context, *action, &parameters);
    for (const char* time : {kEveryMs, kUndoAfterMs}) {
      if (!parameters.contains(time)) continue;
      CompleteNumber({time, 1, 1, kLongestActionRest}, context.random, &parameters);
    }
    const size_t count = ChangesMembers(context) ? PlanRemovals(context, &parameters) : 1;
    const std::string on = PlaceOf(context, parameters);
    std::vector<int> nodes = Candidates(context, parameters, on);
    // All nodes of the list leave, in its order.
    if (ChangesMembers(context) && parameters.contains("nodes")) co_return parameters;
    if (!parameters.contains("nodes") && (on == "leader" || on == "follower")) {
      const int leader = co_await LeaderIndex(context);
      parameters[leader < 0 ? "instead-of" : "shape"] = on;
      if (leader < 0) parameters["shape"] = "one";
      // A node without the group's data is no follower.
      std::vector<int> members = nodes;
      KeepGroupInTurn(context, &members);
      if (members.size() > 1) nodes = members;
      if (on == "leader" || nodes.size() > 1) std::erase(nodes, leader);
      if (on == "leader" && leader >= 0) nodes.insert(nodes.begin(), leader);
    }
    nodes.resize(count);
    parameters["nodes"] = NodeNames(context.cluster, nodes);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    work_ = nullptr;
    const StoreAction* action = ActionOf(context);
    if (action == nullptr) throw FaultError(Format("the target has no admin operation {}", name_));
    work_ = action->changes_members ? MakeMembershipWork(context, *action, parameters)
                                    : std::make_shared<ActionWork>(context, *action, parameters);
    // A server that is being removed must not come back with its old data.
    if (action->then == StoreAction::kReplace) context.holds.Hold(*work_->node, this);
    ended_ = false;
    Spawn(co_await asio::this_coro::executor);
  }

  asio::awaitable<void> Heal(FaultContext& context) override {
    if (work_ == nullptr || ended_) co_return;
    const StoreAction& action = work_->action;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    work_->stopped = ActionClock::now();
    const auto left = [&] { return action.undo && !work_->undone.succeeded; };
    if (!work_->progress.busy && left()) Spawn(timer.get_executor());  // an earlier stop gave up
    while (work_->progress.busy) {
      if (const Status awaited = work_->CheckWorthAwaiting(); !awaited) {
        work_->stopped.reset();
        throw FaultError(awaited.error());
      }
      timer.expires_after(kActionPoll);
      co_await timer.async_wait(asio::use_awaitable);
    }
    if (left()) {
      const char* what = action.changes_members ? "the members are not back" : "\"undo\" failed";
      throw FaultError(what + (": " + work_->undone.output));
    }
    // Servers start here and not in the background, where that would race with other faults.
    Node& node = *work_->node;
    const auto exit_by = work_->progress.began + kTimeToExitAfterAction +
                         std::chrono::milliseconds(work_->done.milliseconds);
    while (action.then == StoreAction::kStart && work_->succeeded > 0 && node.Running() &&
           ActionClock::now() < exit_by) {
      timer.expires_after(kActionPoll);
      co_await timer.async_wait(asio::use_awaitable);
    }
    if (action.then == StoreAction::kReplace) {
      co_await node.Kill();
      co_await WipeOn(node);
      // Otherwise the checks would blame the store for what the node has forgotten.
      work_->Record("wipe", node, {.succeeded = true});
      context.holds.Release(node, this);
      const ServerHolds::Preparation join = [&context, &node] {
        return context.target.Replace(node);
      };
      co_await context.holds.Start(context.target, node, join);
    } else if (action.then == StoreAction::kStart && !node.Running()) {
      co_await context.holds.Start(context.target, node);
    }
    ended_ = true;
  }

  asio::awaitable<Evidence> Observe(FaultContext&) override {
    Evidence evidence;
    evidence["action"] = true;
    if (work_ == nullptr || work_->stopped) evidence["healed"] = work_ == nullptr || ended_;
    if (work_ == nullptr || !work_->stopped || work_->runs == 0) co_return evidence;
    evidence["effective"] = work_->succeeded > 0;
    evidence["took-ms"] = work_->done.milliseconds;
    if (work_->every > 0) {
      evidence["runs"] = work_->runs;
      evidence["succeeded"] = work_->succeeded;
    }
    const std::string& output = work_->done.output;
    if (!output.empty()) evidence[work_->succeeded > 0 ? "output" : "why"] = output;
    if (work_->undone.succeeded) evidence["undo-ms"] = work_->undone.milliseconds;
    work_->AddEvidence(&evidence);
    co_return evidence;
  }

 private:
  /// Returns nullptr in a rehearsal.
  const StoreAction* ActionOf(const FaultContext& context) const {
    return context.actions == nullptr ? nullptr : FindAction(context.actions->actions, name_);
  }

  /// An older target file may have an ordinary action of that name.
  bool ChangesMembers(const FaultContext& context) const {
    return ActionOf(context) != nullptr ? ActionOf(context)->changes_members : name_ == kMembership;
  }

  /// The shape, or else what the action asks for: see StoreAction::on.
  std::string PlaceOf(const FaultContext& context, const Json& parameters) const {
    if (!parameters.contains("shape")) return ActionOf(context) ? ActionOf(context)->on : "";
    const Json& shape = parameters["shape"];
    const std::string word = shape.is_string() ? shape.get<std::string>() : DumpJson(shape);
    const std::vector<std::string>& shapes = FindDeclaredAction(name_)->shapes;
    if (!std::ranges::contains(shapes, word)) {
      throw FaultError(UnknownWord("selector of an admin operation", word, shapes));
    }
    if (word == "follower" && context.cluster.nodes().size() < 2) {
      throw FaultError("a single node has no follower");
    }
    return word == "one" ? "" : word;
  }

  /// The nodes that fit in a random order, those that run first.
  static std::vector<int> Candidates(FaultContext& context, const Json& parameters,
                                     const std::string& on) {
    std::vector<int> nodes = ShuffledNodes(context);
    if (parameters.contains("nodes")) {
      nodes = NodesFromJson(context.cluster, parameters["nodes"], "nodes");
      if (nodes.empty()) throw FaultError("\"nodes\" is empty: name at least one node");
      context.random.Shuffle(nodes);
    } else if (context.actions != nullptr && !context.actions->roles.empty()) {
      const std::vector<NodeRole>& roles = context.actions->roles;
      const bool by_role = std::ranges::contains(roles, on, &NodeRole::name);
      std::erase_if(nodes,
                    [&](int i) { return by_role ? roles[i].name != on : !roles[i].clients; });
    }
    std::stable_partition(nodes.begin(), nodes.end(),
                          [&](int i) { return context.cluster.nodes()[i]->Running(); });
    return nodes;
  }

  void Spawn(const asio::any_io_executor& executor) {
    work_->progress.busy = true;
    asio::co_spawn(executor, ActionWork::Run(work_),
                   [work = work_](const std::exception_ptr&) { work->progress.busy = false; });
  }

  const std::string name_;
  std::shared_ptr<ActionWork> work_;
  bool ended_ = false;  // nothing is left of `work_`
};

}  // namespace

ActionBoard::ServerClaim::ServerClaim(ActionBoard& board, const std::vector<std::string>& nodes)
    : board_(board) {
  for (const std::string& node : nodes) {
    if (board.fault_at_work || board.struck.contains(node)) {
      throw FaultError(Format("another fault has {}", node));
    }
  }
  board.servers_claimed = true;
}

std::unique_ptr<Fault> MakeAction(const std::string& name) {
  return std::make_unique<ActionFault>(name);
}

}  // namespace cleave
