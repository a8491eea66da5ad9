// See procedure.h.
#include "targets/migration/procedure.h"

#include <algorithm>
#include <stdexcept>

#include "harness/run/clients/answers.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/sleep.h"
#include "targets/migration/progress_log.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;
using std::chrono::steady_clock;

/// Clients write for so long before the procedure begins, and after they have moved.
constexpr auto kBefore = 1'000ms;
constexpr auto kAfter = 1'000ms;
/// How long data flows if "sync" runs and no "catch-up" says when it is enough.
constexpr auto kSyncTime = 3'000ms;
constexpr auto kStatusInterval = 500ms;
constexpr auto kTrafficPoll = 2ms;
/// How often a step may fail by itself. An operator would try it again, too.
constexpr int kMostFailures = 3;
/// Before another attempt, which also waits until both stores serve again.
constexpr auto kPause = 1'000ms;

bool AfterLoad(const MigrationStep& step) {
  return step.name == "catch-up" || step.name == "verify";
}

std::string LogOf(const CommandNode& steps) {
  return EndOfLog(steps.node().log_directory() / kProcedureLog);
}

}  // namespace

void SpawnStep(const asio::any_io_executor& executor, asio::awaitable<void> work,
               const std::string& step, const RunNotes& notes) {
  asio::co_spawn(executor, std::move(work), [step, notes](const std::exception_ptr& error) {
    if (!error) return;
    notes.record("end-step", {{"step", step}, {"ended", ExceptionText(error)}, {"failed", true}});
    notes.end_main_phase();
  });
}

asio::awaitable<void> Procedure::Prepare() {
  const MigrationStep& prepare = description_->prepare;
  if (prepare.command.empty() || co_await Do(prepare)) co_return;
  throw std::runtime_error("\"prepare\" failed. " + LogOf(*context_.steps));
}

asio::awaitable<void> Procedure::Move() {
  Record("clients", {{"on", description_->application.empty() ? "source" : "application"}});
  co_await Sleep(kBefore);
  co_await RunSteps();
  if (failure_.empty() && description_->ClientsMove()) co_await MoveClients();
  if (!failure_.empty()) co_await GiveUp();
  // An application writes to both stores until the time limit.
  const bool more = !description_->application.empty() && failure_.empty();
  if (!more) co_await Sleep(kAfter);
  if (!description_->ClientsMove()) co_await EndSync();
  finished_ = true;
  if (!more) context_.notes.end_main_phase();
}

asio::awaitable<void> Procedure::RunSteps() {
  bool caught_up = false;
  for (const MigrationStep& step : description_->steps) {
    if (AfterLoad(step)) co_await BeginSync();
    const bool restores = description_->recovery && step.name == kLoad;
    if (restores) co_await context_.lose_source();
    if (!co_await Do(step)) co_return;
    caught_up = caught_up || step.name == "catch-up";
    if (restores && !co_await context_.start_destination()) {
      failure_ = "the destination does not serve on the restored data";
      co_return;
    }
  }
  co_await BeginSync();
  if (syncing_ && !caught_up) co_await Sleep(kSyncTime);
}

asio::awaitable<void> Procedure::MoveClients() {
  MoveTo(Traffic::Place::kNowhere);
  // Each write has a deadline, so this ends.
  while (context_.traffic->open > 0) co_await Sleep(kTrafficPoll);
  if (!description_->cutover.command.empty() && !co_await Do(description_->cutover)) co_return;
  co_await EndSync();
  MoveTo(Traffic::Place::kDestination);
}

/// Clients go on at the source, as they would if people gave up.
asio::awaitable<void> Procedure::GiveUp() {
  const std::string failure = failure_;
  if (!description_->abort.command.empty()) co_await Do(description_->abort);
  failure_ = failure;
  if (context_.traffic->place != Traffic::Place::kSource) MoveTo(Traffic::Place::kSource);
}

void Procedure::MoveTo(Traffic::Place place) {
  constexpr const char* kNames[] = {"source", "nowhere", "destination"};
  context_.traffic->place = place;
  Record("clients", {{"on", kNames[static_cast<int>(place)]}});
}

asio::awaitable<void> Procedure::BeginSync() {
  if (context_.sync == nullptr || syncing_) co_return;
  syncing_ = true;
  co_await context_.sync->Serve([this, attempt = 0]() mutable {
    ++attempt;
    Record("begin-step", {{"step", "sync"}, {"attempt", attempt}});
    return context_.program(*context_.sync, "sync", description_->sync,
                            {{"STEP", "sync"}, {"ATTEMPT", std::to_string(attempt)}});
  });
  const auto executor = co_await asio::this_coro::executor;
  SpawnStep(executor, context_.sync->Supervise(), "restart of sync", context_.notes);
}

asio::awaitable<void> Procedure::EndSync() {
  if (!syncing_) co_return;
  syncing_ = false;
  co_await context_.sync->EndService();
  Record("end-step", {{"step", "sync"}, {"ended", "stopped"}});
}

/// Runs a command until it succeeds, or has failed too often.
asio::awaitable<bool> Procedure::Do(const MigrationStep& step) {
  int attempt = 0, failures = 0;
  const CommandNode::NextProgram next = [&] {
    const bool resumes = ++attempt > 1 && !description_->resume.command.empty();
    const MigrationStep& now = resumes ? description_->resume : step;
    Record("begin-step", {{"step", step.name}, {"attempt", attempt}});
    return context_.program(*context_.steps, now.name, now.command,
                            {{"STEP", step.name}, {"ATTEMPT", std::to_string(attempt)}});
  };
  step_ = step.name;
  ProgressLog log(context_.steps->node().log_directory() / kProcedureLog);
  auto asked = steady_clock::now();
  const std::function<asio::awaitable<void>()> look = [&]() -> asio::awaitable<void> {
    std::optional<Json> progress = log.Newest();
    if (!progress && context_.status && steady_clock::now() - asked > kStatusInterval) {
      progress = ProgressIn(co_await context_.status());
      asked = steady_clock::now();
    }
    if (!progress) co_return;
    (*progress)["step"] = step.name;
    Record("progress", std::move(*progress));
  };
  while (true) {
    const ServerExit exit = co_await context_.steps->Run(next, look);
    const std::string ending = exit.Text();
    const bool failed = exit.code != 0;
    Json event = {{"step", step.name}, {"attempt", attempt}, {"ended", ending}};
    if (failed) event["failed"] = true;
    Record("end-step", std::move(event));
    if (failed && ++failures < kMostFailures) {
      co_await Sleep(kPause);
      co_await context_.stores_ready();
      continue;
    }
    step_.clear();
    if (!failed) co_return true;
    failure_ = "the procedure gave up: " + step.name + " failed " + std::to_string(failures) +
               " times, and in the end it " + ending + ". " + LogOf(*context_.steps);
    co_return false;
  }
}

}  // namespace cleave
