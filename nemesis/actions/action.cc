// See action.h. A start begins the work and returns at once. A stop waits for the work to end. An
// action took effect if one of its runs succeeded, and it has healed when it is undone.
#include "nemesis/actions/action.h"

#include <algorithm>

#include "harness/base/suggest.h"
#include "harness/run/clients/answers.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/on_node.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

using ActionClock = std::chrono::steady_clock;

constexpr std::chrono::milliseconds kActionPoll{5}, kFirstUndoRest{200}, kLongestUndoRest{2000};
/// A server may end only a moment after the command that has told it to.
constexpr std::chrono::seconds kTimeToExitAfterAction{5};
constexpr int64_t kLongestActionRest = 24 * 3600 * 1000;  // milliseconds

/// The end of what a command has printed, without secrets.
std::string QuoteActionOutput(const std::string& output) {
  constexpr size_t kMostBytes = 500;
  const std::string text = Redact(output.substr(0, output.find_last_not_of(" \r\n") + 1));
  if (text.size() <= kMostBytes) return text;
  // The beginning says how the command ended.
  return text.substr(0, kMostBytes / 5) + "…" + text.substr(text.size() - kMostBytes * 4 / 5);
}

/// All that happens between one start and its stop. The coroutine shares it with the fault.
struct ActionWork {
  struct Result {
    bool succeeded = false;
    int64_t milliseconds = 0;
    std::string output = {};
  };

  asio::awaitable<Result> RunOnce(bool undo) {
    const ActionClock::time_point began = ActionClock::now();
    if (!undo) {
      ++progress.runs;
      progress.began = began;
    }
    Result result;
    try {
      co_await FinishWithin(action.timeout,
                            KeepResult(context.target.Act(action, *node, undo), &result.output));
      result.succeeded = true;
    } catch (...) {
      result.output = ExceptionText(std::current_exception());
    }
    result.milliseconds = (ActionClock::now() - began) / std::chrono::milliseconds(1);
    result.output = QuoteActionOutput(result.output);
    if (context.actions->record) {
      context.actions->record({{"action", action.name},
                               {"step", undo ? "undo" : "do"},
                               {"node", node->name()},
                               {"succeeded", result.succeeded},
                               {"took-ms", result.milliseconds},
                               {"output", result.output}});
    }
    co_return result;
  }

  /// A stop ends the rest.
  asio::awaitable<void> Rest(std::chrono::milliseconds time) const {
    const ActionClock::time_point end = ActionClock::now() + time;
    asio::steady_timer timer(co_await asio::this_coro::executor);
    while (!stopped && ActionClock::now() < end) {
      timer.expires_after(kActionPoll);
      co_await timer.async_wait(asio::use_awaitable);
    }
  }

  asio::awaitable<void> Do() {
    for (;;) {
      const Result result = co_await RunOnce(false);
      ++runs;
      succeeded += result.succeeded;
      if (result.succeeded || succeeded == 0) done = result;
      if (every == 0) co_return;
      co_await Rest(std::chrono::milliseconds(random.Between(every / 2, every * 3 / 2)));
      if (stopped) co_return;
      if (action.on != "leader") continue;
      try {
        const int leader = co_await LeaderIndex(context);
        if (leader >= 0) node = context.cluster.nodes()[leader].get();
      } catch (const std::exception&) {  // NOLINT(bugprone-empty-catch): the next run shows it
      }
    }
  }

  /// A "do" that failed may have done a part of its work, so it is undone as well. Faults may keep
  /// that from succeeding for long. Only after the stop does somebody wait for it.
  asio::awaitable<void> Undo() {
    asio::steady_timer timer(co_await asio::this_coro::executor);
    for (auto rest = kFirstUndoRest;; rest = std::min(2 * rest, kLongestUndoRest)) {
      undone = co_await RunOnce(true);
      if (undone.succeeded || (stopped && ActionClock::now() > *stopped + action.timeout)) break;
      co_await Rest(rest);
      timer.expires_after(kFirstUndoRest);
      co_await timer.async_wait(asio::use_awaitable);
    }
  }

  static asio::awaitable<void> Run(std::shared_ptr<ActionWork> self) {
    if (self->runs == 0) co_await self->Do();
    if (self->action.undo) {
      co_await self->Rest(self->undo_after);
      co_await self->Undo();
    }
  }

  FaultContext& context;
  const StoreAction& action;
  ActionBoard::Progress& progress;
  Node* node;
  Random random;
  int64_t every = 0;  // milliseconds
  std::chrono::milliseconds undo_after = {};
  std::optional<ActionClock::time_point> stopped = {};
  int runs = 0, succeeded = 0;
  Result done = {}, undone = {};  // the last success, or else the last failure
};

class ActionFault : public Fault {
 public:
  explicit ActionFault(std::string name) : name_(std::move(name)) {}

  asio::awaitable<Json> Choose(FaultContext& context, Json parameters) override {
    if (parameters.is_null()) parameters = Json::object();
    RequireMembers(parameters, {"shape", "nodes", "instead-of", kEveryMs, kUndoAfterMs});
    for (const char* time : {kEveryMs, kUndoAfterMs}) {
      if (!parameters.contains(time)) continue;
      CompleteNumber({time, 1, 1, kLongestActionRest}, context.random, &parameters);
    }
    const std::string on = PlaceOf(context, parameters);
    std::vector<int> nodes = Candidates(context, parameters, on);
    if (!parameters.contains("nodes") && (on == "leader" || on == "follower")) {
      const int leader = co_await LeaderIndex(context);
      parameters[leader < 0 ? "instead-of" : "shape"] = on;
      if (leader < 0) parameters["shape"] = "one";
      if (leader >= 0 && on == "leader") nodes.assign(1, leader);
      if (on == "follower" && nodes.size() > 1) std::erase(nodes, leader);
    }
    nodes.resize(1);
    parameters["nodes"] = NodeNames(context.cluster, nodes);
    co_return parameters;
  }

  asio::awaitable<void> Inject(FaultContext& context, const Json& parameters) override {
    work_ = nullptr;
    const StoreAction* action = ActionOf(context);
    if (action == nullptr) throw FaultError("the target has no action " + name_);
    Node& node = FindNode(context.cluster, parameters["nodes"][0].get<std::string>());
    work_ = std::make_shared<ActionWork>(ActionWork{
        context, *action, context.actions->progress[name_], &node, Random(context.random.Next())});
    work_->every = parameters.value(kEveryMs, int64_t{0});
    work_->undo_after =
        std::chrono::milliseconds(parameters.value(kUndoAfterMs, kLongestActionRest));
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
      timer.expires_after(kActionPoll);
      co_await timer.async_wait(asio::use_awaitable);
    }
    if (left()) throw FaultError("\"undo\" failed: " + work_->undone.output);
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
      co_await context.target.Replace(node);
    } else if (action.then == StoreAction::kStart && !node.Running()) {
      co_await context.target.Start(node);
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
    co_return evidence;
  }

 private:
  /// Returns nullptr in a rehearsal.
  const StoreAction* ActionOf(const FaultContext& context) const {
    return context.actions == nullptr ? nullptr : FindAction(context.actions->actions, name_);
  }

  /// The shape, or else what the action asks for: see StoreAction::on.
  std::string PlaceOf(const FaultContext& context, const Json& parameters) const {
    if (!parameters.contains("shape")) return ActionOf(context) ? ActionOf(context)->on : "";
    const Json& shape = parameters["shape"];
    const std::string word = shape.is_string() ? shape.get<std::string>() : DumpJson(shape);
    const std::vector<std::string>& shapes = FindDeclaredAction(name_)->shapes;
    if (std::ranges::count(shapes, word) == 0) {
      throw FaultError(UnknownWord("shape of an action", word, shapes));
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
      const bool by_role = std::ranges::count(roles, on, &NodeRole::name) > 0;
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

std::unique_ptr<Fault> MakeAction(const std::string& name) {
  return std::make_unique<ActionFault>(name);
}

}  // namespace cleave
