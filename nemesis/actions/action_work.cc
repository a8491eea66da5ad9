// See action_work.h.
#include "nemesis/actions/action_work.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/clients/answers.h"
#include "harness/run/faults/finish_within.h"
#include "harness/run/sleep.h"
#include "nemesis/actions/moves.h"
#include "nemesis/choice.h"

namespace cleave {
namespace {

/// The end of what a command has printed, without secrets.
std::string QuoteActionOutput(const std::string& output) {
  constexpr size_t kMostBytes = 500;
  const std::string text = Redact(WithoutLastBlanks(output));
  if (text.size() <= kMostBytes) return text;
  // The beginning says how the command ended.
  return Format("{}…{}", text.substr(0, kMostBytes / 5),
                text.substr(text.size() - kMostBytes * 4 / 5));
}

}  // namespace

ActionWork::ActionWork(FaultContext& context, const StoreAction& action, const Json& parameters)
    : context(context),
      action(action),
      progress(context.actions->progress[action.name]),
      node(&FindNode(context.cluster, parameters["nodes"][0].get<std::string>())),
      every(parameters.value(kEveryMs, int64_t{0})),
      random_(context.random.Next()),
      undo_after_(parameters.value(kUndoAfterMs, kLongestActionRest)),
      move_(parameters) {}

asio::awaitable<void> ActionWork::Run(std::shared_ptr<ActionWork> self) {
  if (self->runs == 0) co_await self->Do();
  if (self->action.undo) {
    co_await self->Rest(self->undo_after_);
    co_await self->Undo();
  }
}

asio::awaitable<void> ActionWork::Do() {
  for (;;) {
    BeginRun();
    const Result result = co_await RunOnce(false);
    ++runs;
    succeeded += result.succeeded;
    if (result.succeeded || succeeded == 0) done = result;
    if (every == 0) co_return;
    co_await Rest(std::chrono::milliseconds(random_.Between(every / 2, every * 3 / 2)));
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
asio::awaitable<void> ActionWork::Undo() {
  const ActionClock::time_point began = ActionClock::now();
  for (auto rest = kFirstRest;; rest = std::min(2 * rest, kLongestRest)) {
    undone = co_await RunOnce(true);
    if (undone.succeeded || GivesUp(began)) co_return;
    co_await Rest(rest);
    co_await Sleep(kFirstRest);
  }
}

bool ActionWork::GivesUp(ActionClock::time_point failing_since) {
  if (!stopped) return false;
  if (hopeless_) return true;  // Each further stop tries only once.
  if (ActionClock::now() <= std::max(*stopped, failing_since) + action.timeout) return false;
  hopeless_ = context.actions->active_faults == 0;
  return true;
}

void ActionWork::BeginRun() {
  ++progress.runs;
  progress.began = ActionClock::now();
}

asio::awaitable<ActionWork::Result> ActionWork::RunOnce(bool undo) {
  Json told = Json::object();
  const auto act = [this, undo, &told]() -> asio::awaitable<std::string> {
    // The first run has taken its shard away, so each repetition needs its own choice.
    if (runs > 0 && !undo) {
      move_ = Json::object();
      co_await ChooseMove(context, action, &move_);
    }
    co_return co_await ActOrMove(context, action, *node, move_, undo, &told);
  };
  const Result result = co_await Attempt(act());
  Json more = Json::object();
  if (IsMove(action)) more["move"] = told;
  Record(undo ? "undo" : "do", *node, result, more);
  co_return result;
}

asio::awaitable<ActionWork::Result> ActionWork::Attempt(
    asio::awaitable<std::string> command) const {
  const ActionClock::time_point began = ActionClock::now();
  Result result;
  try {
    co_await FinishWithin(action.timeout, KeepResult(std::move(command), &result.output));
    result.succeeded = true;
  } catch (...) {
    result.output = ExceptionText(std::current_exception());
  }
  result.milliseconds = (ActionClock::now() - began) / std::chrono::milliseconds(1);
  result.output = QuoteActionOutput(result.output);
  co_return result;
}

void ActionWork::Record(const std::string& step, const Node& on, const Result& result,
                        const Json& more) const {
  if (!context.actions->record) return;
  Json event = {{"action", action.name},
                {"step", step},
                {"node", on.name()},
                {"succeeded", result.succeeded},
                {"took-ms", result.milliseconds},
                {"output", result.output}};
  event.update(more);
  context.actions->record(std::move(event));
}

asio::awaitable<void> ActionWork::Rest(std::chrono::milliseconds time) const {
  const ActionClock::time_point end = ActionClock::now() + time;
  while (!stopped && ActionClock::now() < end) co_await Sleep(kActionPoll);
}

}  // namespace cleave
