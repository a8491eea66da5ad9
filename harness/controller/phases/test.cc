// Runs the phases of a test. Every way out leads through Heal and StopNodes.
#include "harness/run/test.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>

#include "harness/base/hangup.h"
#include "harness/base/json_at.h"
#include "harness/controller/phases/audit/audit_record.h"
#include "harness/controller/phases/final/convergence_reads.h"
#include "harness/controller/phases/final/last_writes.h"
#include "harness/controller/phases/final/recovery.h"
#include "harness/controller/phases/final/settling.h"
#include "harness/controller/phases/test_state.h"
#include "harness/controller/phases/write_record.h"
#include "harness/history/convergence.h"
#include "harness/history/verdict_words.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/record/standstill.h"
#include "harness/run/asio.h"
#include "harness/run/clients/answers.h"
#include "harness/run/faults/heal_faults.h"
#include "harness/run/generators/warm_up.h"
#include "harness/run/load/uneven_load.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/spawn.h"
#include "harness/run/store_missing.h"
#include "harness/run/workload_error.h"
#include "workloads/built_in.h"

namespace cleave {
namespace {

constexpr auto kStopTime = std::chrono::milliseconds(2'000);
constexpr int64_t kRecoveryBesideHopeless = 15 * kSecond;

/// Built-in targets know when their store serves, a user's running store gets no more load than was
/// asked for, and the faults of --during follow a step. A short run waits only briefly.
int64_t LongestWarmUp(const TestSetup& setup) {
  constexpr int64_t kLongest = 30 * kSecond, kTimeLimits = 3;
  const TestOptions& options = setup.options;
  if (!setup.target.Traits().users_client || options.running || !options.during.empty()) return 0;
  if (setup.faults_from_start) return 0;
  const bool of_workers = std::ranges::contains(setup.workload.checkers, kJobsWorkload);
  if (of_workers && setup.workload.functions.empty()) return 0;  // No client would answer.
  if (options.time_limit == 0) return kLongest;
  return kTimeLimits * std::min(options.time_limit, kLongest / kTimeLimits);
}

StoreView& ViewOf(TestSetup& setup) {
  if (!setup.view) setup.view = std::make_shared<StoreView>(setup.cluster, setup.target);
  return *setup.view;
}

}  // namespace

RunningTest::RunningTest(TestSetup& setup, asio::any_io_executor executor)
    : setup_(setup),
      parts_(setup.parts),
      clock_(setup),
      view_(ViewOf(setup)),
      crashes_(
          setup.target, setup.nemesis, [this](Json exit) { NoteExit(std::move(exit)); },
          IsLocal(setup.options) ? setup.directory.path() : ""),
      journal_(setup.directory.history()),
      runner_(executor, Config()),
      signals_(executor, SIGINT, SIGTERM),
      redraw_(executor),
      progress_(STDERR_FILENO, !setup.options.quiet) {
  setup.clients = std::make_shared<NodeClients>(ConfigOfNodeClients());
  if (!HangupIsIgnored()) signals_.add(SIGHUP);
  if (setup.options.running) signals_.add(SIGQUIT);  // to clean up
}

asio::awaitable<TestOutcome> RunningTest::Run() {
  setup_.mark = Notes().record;
  setup_.new_process = [this] { return runner_.GiveUpClient("").process; };
  setup_.record = std::bind_front(&RunningTest::RecordEffect, this);
  on_spawn_error = [weak = weak_from_this()](const std::string& text) {
    if (const auto self = weak.lock()) self->Warn(text);
  };
  AwaitSignal();
  TickLater();
  crashes_.at_start = [this](const Node& node, const Program& program) {
    restarts_ += program.server && prepared_ && Phase() <= kRecovery;
    if (program.server) setup_.clients->Close(node);
    for (const auto& part : parts_) part->ServerStarts(node, program);
  };
  for (const auto& node : setup_.cluster.nodes()) node->SetWatcher(&crashes_);
  co_await Guarded(&RunningTest::Body);
  co_await Guarded(&RunningTest::LookAtScene);
  co_await Guarded(&RunningTest::Heal);
  co_await Guarded(&RunningTest::AfterFaults);
  if (outcome_.error.empty() && prepared_ && !hurry_ && WantsMore()) {
    co_await Guarded(&RunningTest::AfterHeal);
  }
  runner_.StopListening();
  setup_.clients->End();
  stopping_ = true;
  co_await Guarded(&RunningTest::BeforeStop);
  co_await Guarded(&RunningTest::LookAtScene);
  stopped_at_ = runner_.Now();
  co_await Guarded(&RunningTest::StopNodes);
  for (const auto& node : setup_.cluster.nodes()) node->SetWatcher(nullptr);
  NoticeLoss();
  for (const auto& part : parts_) co_await part->Release(&outcome_.warnings);
  co_await AwaitOnlineCheck();
  Enter(kDone);
  co_await Guarded(&RunningTest::NoteEnd);
  on_spawn_error = nullptr;
  Close();
  outcome_.counts = runner_.counts();
  co_return outcome_;
}

void RunningTest::StopSoon(RunPhase phase) {
  asio::post(redraw_.get_executor(), [weak = weak_from_this(), phase] {
    const auto self = weak.lock();
    if (self && self->Phase() == phase) self->runner_.Stop();
  });
}

RunNotes RunningTest::Notes() {
  const std::weak_ptr<RunningTest> weak = weak_from_this();
  const auto record = [weak](const std::string& what, Json value) {
    const auto self = weak.lock();
    if (!self || self->Phase() == kDone) return;
    if (value.contains("ended")) RedactStrings(&value["ended"]);
    self->Log(what + " " + DumpJson(value));
    if (what == "leader") self->progress_.NoteLeader(value["node"]);
    self->Mark(what, std::move(value));
  };
  const auto end_main_phase = [weak] {
    const auto self = weak.lock();
    if (self && self->Phase() == kMain) self->runner_.Stop();
  };
  return {record, end_main_phase};
}

void RunningTest::StopClients() {
  // Parts of the run may use the clients during the recovery.
  if (Phase() == kMain || AtEnd() || (Phase() == kRecovery && hurry_)) runner_.Stop();
  if (hurry_) setup_.clients->End();
}

void RunningTest::Enter(RunPhase phase) {
  clock_.Enter(phase, runner_.Now(), RecoveryLimit());
  Log(std::string("phase ") + PhaseName(phase));
  RecordPhase();
  if (phase == kAudit) return;  // It leaves no events, so the history lacks it.
  Json mark = {{"phase", PhaseName(phase)}};
  if (phase == kMain && setup_.faults_from_start) mark["faults-from-start"] = true;
  // Until now the clients may have waited for answers, and nobody asked anything new.
  if (Phase() == kHeal) {
    mark["clients-stopped-ms"] = static_cast<double>(runner_.exhausted_at()) / 1e6;
    if (ballast_time_ > 0) mark["ballast-ms"] = ballast_time_ / kMillisecond;
    if (warm_up_time_ > 0) mark["warm-up-ms"] = warm_up_time_ / kMillisecond;
  }
  if (Phase() == kDone) mark["stop-ms"] = (runner_.Now() - stopped_at_) / kMillisecond;
  if (Phase() == kDone) mark["restarts"] = restarts_;
  const int64_t marked_at = Mark("phase", std::move(mark));
  if (phase == kMain) main_at_ = marked_at;
}

void RunningTest::Failed(const std::string& why, const char* cause) {
  Log("failed: " + why);
  if (!outcome_.error.empty()) return;
  outcome_.error = Redact(why);
  outcome_.error_cause = cause != nullptr ? cause : prepared_ ? kEnvironmentFailed : kSetupFailed;
}

void RunningTest::Warn(const std::string& what) {
  Log(what);
  outcome_.warnings.push_back(Redact(what));
}

asio::awaitable<void> RunningTest::Guarded(asio::awaitable<void> (RunningTest::*step)()) {
  std::exception_ptr error;
  try {
    co_await std::invoke(step, this);
  } catch (const WorkloadError& mistake) {
    Failed(mistake.what(), kWorkloadFailed);
  } catch (const StoreMissing& lack) {
    if (outcome_.error.empty()) outcome_.missing = lack.part();
    Failed(lack.what());
  } catch (...) {
    error = std::current_exception();
  }
  if (error) Failed(ExceptionText(error));
}

asio::awaitable<void> RunningTest::Body() {
  outcome_.origin = std::chrono::system_clock::now().time_since_epoch().count() - runner_.Now();
  Enter(kSetup);
  WriteTestJson();
  co_await setup_.target.Prepare(setup_.cluster);
  WriteTestJson();  // now the target knows its version
  if (outcome_.interrupted) co_return;
  const int64_t begin = runner_.Now();
  const std::function<asio::awaitable<void>(Cluster&)> await = [this, begin](Cluster& nodes) {
    start_notice_.Begin(nodes, "start", begin);
    return start_notice_.AwaitStart(nodes, setup_.target, setup_.setup_time, &outcome_.interrupted);
  };
  if (setup_.options.running) {
    co_await await(setup_.cluster);
  } else {
    co_await StartInOrder(setup_.cluster, setup_.target, await, &outcome_.interrupted);
  }
  if (outcome_.interrupted) co_return;
  start_time_ = runner_.Now() - begin;
  for (const auto& node : setup_.cluster.nodes()) crashes_.Served(*node);
  co_await setup_.target.BeforeClients(Notes());
  for (const auto& part : parts_) co_await part->BeforeClients();
  writes_.emplace(setup_.workload, view_.survey());  // It may have changed just now.
  prepared_ = true;
  Enter(kMain);
  const GeneratorPtr faults = WrappedFaults(setup_);
  GeneratorPtr clients = setup_.workload.generator;
  if (GeneratorPtr ballast = BallastOf(setup_.options, &clients)) {
    const int64_t before = runner_.Now();
    co_await runner_.Run(ballast);
    ballast_time_ = runner_.Now() - before;
  }
  limit_at_ = runner_.Now() + setup_.options.time_limit;
  StartClockOfFaults();
  const auto overtime = [this](int64_t now) -> GeneratorPtr {
    for (const auto& part : parts_) {
      if (GeneratorPtr more = part->AtTimeLimit(now)) return more;
    }
    return nullptr;
  };
  const int64_t patience = LongestWarmUp(setup_);
  const WarmUp warm_up = {runner_.Now() + patience,
                          std::bind_front(&RunningTest::StartClock, this)};
  SpareClients* const spare = setup_.spare.get();
  const GeneratorPtr generator =
      patience > 0 ? MainGeneratorAfter(warm_up, setup_.options, clients, faults, spare, overtime)
                   : MainGenerator(setup_.options, clients, faults, spare, overtime);
  if (!Convicted() && outcome_.error.empty() && !outcome_.interrupted)
    co_await runner_.Run(generator);
}

/// Starts the schedule at the moment that RunPhases::schedule_start() will compute from the marks,
/// which hold whole milliseconds. Otherwise a request just before a fault could seem to follow it.
void RunningTest::StartClockOfFaults() {
  const int64_t waited_ms = ballast_time_ / kMillisecond + warm_up_time_ / kMillisecond;
  const int64_t begin = main_at_ + waited_ms * kMillisecond;
  if (setup_.nemesis != nullptr) setup_.nemesis->MainPhaseBegan(begin);
}

void RunningTest::StartClock(int64_t now, bool in_vain) {
  warm_up_time_ = now - main_at_ - ballast_time_;
  limit_at_ = now + setup_.options.time_limit;
  StartClockOfFaults();
  if (!in_vain) return;
  Warn("no operation succeeded in the first " + Duration(warm_up_time_) +
       ", before any fault: if the store needs longer to serve, let \"ready\" in the target file "
       "send a real request");
}

asio::awaitable<void> RunningTest::LookAtScene() {
  if (setup_.scene == nullptr || !prepared_ || held_) co_return;
  if (outcome_.interrupted || !outcome_.error.empty()) co_return;
  if (violation_.empty()) {
    const RunPhase phase = stopping_ ? kDone : Phase();
    const std::string found = co_await setup_.scene->FindViolation(outcome_, phase);
    if (!found.empty()) Violated(found);
  }
  held_ = !violation_.empty() && setup_.scene->Holds();
  if (!held_) co_return;
  runner_.StopListening();
  co_await Guarded(&RunningTest::AfterFaults);  // Nothing changes the scene.
  if (Phase() == kMain) Warn("a hold skips the final reads, so missing data may only be late");
  progress_.Clear();
  co_await setup_.scene->Hold(violation_, outcome_);
}

asio::awaitable<void> RunningTest::AfterFaults() {
  for (const auto& part : parts_) co_await part->AfterFaults();
}

asio::awaitable<void> RunningTest::AtRest(const LastPhase& last, RunPart::Rest rest) {
  const RunPhase before = Phase();
  Enter(kAudit);
  for (const auto& part : parts_) co_await part->AtRest(last, rest, &outcome_);
  if (rest == RunPart::kBeforeLastWrites) co_await LookAtScene();
  clock_.Enter(before, runner_.Now(), RecoveryLimit());
}

int64_t RunningTest::RecoveryLimit() const {
  // It has had its time. The rest only shows the state of each node.
  if (stood_still_) return kShortestStandstill;
  const int64_t asked = setup_.options.recovery_time;
  return asked > 0 ? std::max(asked, kRecoveryPerStart * start_time_) : 0;
}

/// The run must wait for each write whose absence a checker may call a loss.
LaterWrites RunningTest::AwaitedWrites() const {
  if (setup_.fresh_reads) return LaterWrites::kByTime;
  return OnlyConverges(setup_.options.consistency) ? LaterWrites::kThatSawIt
                                                   : LaterWrites::kInSession;
}

asio::awaitable<void> RunningTest::Heal() {
  Enter(kHeal);
  healed_at_ = runner_.Now();
  places_.SendHome();
  if (setup_.nemesis == nullptr) co_return;
  setup_.nemesis->MainPhaseEnded();
  const std::function<void(const std::string&)> log = [this](const auto& line) { Log(line); };
  const std::exception_ptr error = co_await HealFaults(*setup_.nemesis, runner_, log);
  for (const std::string& fault : setup_.nemesis->Active()) Warn("not healed: " + fault);
  if (error) std::rethrow_exception(error);
}

asio::awaitable<void> RunningTest::AfterHeal() {
  Enter(kRecovery);
  healed_at_ = runner_.Now();
  if (setup_.target.AfterClients()) setup_.clients->Close();
  RecoveryPhase phase{.cluster = setup_.cluster,
                      .target = setup_.target,
                      .roles = setup_.roles,
                      .limit = RecoveryLimit(),
                      .give_up = &hurry_,
                      .warn = [this](const std::string& what) { Warn(what); }};
  phase.hopeless = [this](const Node& node) { return crashes_.DiesAtEveryStart(node); };
  phase.progress = [this] { crashes_.ForgetCrashes(); };
  phase.for_others = std::max(kRecoveryBesideHopeless, kRecoveryPerStart * start_time_);
  if (setup_.nemesis != nullptr) phase.unhealed = setup_.nemesis->Active();
  phase.waits = [this](const std::vector<Node*>& nodes) { start_notice_.Waits(nodes); };
  start_notice_.Begin(setup_.cluster, "recover", runner_.Now());
  outcome_.recovery = co_await AwaitRecovery(phase);
  if (!setup_.excuse.empty()) outcome_.recovery.excuses.push_back(setup_.excuse);
  runner_.StopListening();
  if (!hurry_) co_await ReadAndWrite(phase);
  if (hurry_ && Phase() == kFinal) outcome_.recovery = Recovery{};
}

asio::awaitable<void> RunningTest::ReadAndWrite(const RecoveryPhase& phase) {
  const Workload& workload = setup_.workload;
  Recovery& recovery = outcome_.recovery;
  const std::map<std::string, std::string> unready = recovery.missing;
  const LastPhase last{phase,   workload, runner_, *setup_.clients,
                       places_, calls_,   table_,  setup_.fresh_reads};
  for (const auto& part : parts_) part->AfterRecovery(unready.empty());
  for (const auto& part : parts_) co_await part->BeforeFinalReads(last);
  co_await ChooseReplicas(last, view_.survey());
  // The last fault may have ended before its failover was seen, and the final reads can take long.
  if (!named_leader_.empty()) co_await NoteLastLeader(/*only_new=*/true);
  if (workload.final_generator || workload.write_again || workload.go_on) Enter(kFinal);
  if (workload.final_generator) co_await JudgeFinalReads(last, answers_, &recovery);
  bool settled = co_await Settle(last);
  if (!violation_.empty() || table_.first_miss() > 0) co_await NoteLastLeader(/*only_new=*/false);
  co_await AtRest(last, RunPart::kBeforeLastWrites);
  if (held_) co_return;
  // Writes are worth the wait only if the run can still pass.
  const bool writes = phase.limit > 0 && outcome_.violation.empty() && !outcome_.interrupted;
  if (writes) {
    co_await locks_.LetGo(last, setup_.options.concurrency);
    const bool was_wrong = co_await ReadAfterNextWrite(last);
    settled = settled && !was_wrong;
  }
  std::string why_unread = settled ? "" : "the final reads had not settled";
  if (OnlyConverges(setup_.options.consistency) && setup_.target.Description().contains("repair"))
    why_unread = "the replicas need not agree before the next repair";
  // In a store that only converges, an earlier write may win by its timestamp.
  KeptWrites kept(
      last, setup_.options, &queue_, answers_.Readers(setup_.target),
      OnlyConverges(setup_.options.consistency) ? LaterWrites::kThatSawIt : LaterWrites::kByTime,
      why_unread);
  const WritesAtEnd all = {*writes_, locks_, kept};
  co_await EndRecovery(last, setup_.options, writes ? &all : nullptr, unready, &recovery);
  co_await AtRest(last, RunPart::kAfterLastWrites);
  const bool sound =
      !outcome_.audit.contains("findings") && UnfinishedOfAudit(outcome_.audit).empty();
  // The requests of the workload api have their own rule for recovery.
  const bool repeats = !workload.file || DataFormOf(workload) != DataForm::kNone;
  if (writes && last.restarted && sound && repeats && !outcome_.interrupted)
    co_await WriteAfterRestart(last, setup_.options, all, &recovery);
}

/// The verdict on the data needs this wait, so it also comes without a recovery time.
asio::awaitable<bool> RunningTest::Settle(const LastPhase& last) {
  const Workload& workload = setup_.workload;
  if (workload.convergence) co_return true;  // Its final reads have waited.
  const bool expects_losses = setup_.fresh_reads && !setup_.options.max_rpo.empty();
  if (outcome_.interrupted || expects_losses || (workload.file && !AnyClientMayRead(last)))
    co_return table_.TakeOpenReads().empty();
  const std::vector<OpenRead> open = co_await SettleFinalReads(last, last.nodes);
  if (hurry_) co_return false;
  // The judge cannot decode the functions of a user's client.
  const bool unjudged = table_.form() == DataForm::kOpaque || !workload.client_file.empty();
  if (!std::ranges::all_of(open, &OpenRead::answered)) {
    outcome_.recovery.LeaveOut({CheckEnding::kUnfinished,
                                "whether a write that a final read missed is lost",
                                "no node answered that read again"});
  } else if (unjudged && std::ranges::any_of(open, &OpenRead::differs)) {
    outcome_.recovery.LeaveOut({CheckEnding::kUnfinished, "whether the replicas agree",
                                "their answers to the final reads differed for all of the "
                                "recovery time"});
  }
  // A weak model may order an earlier write last, so its checker may accept any value on which the
  // nodes agree. Only the last writes can then show that the store drops writes.
  const auto agreed = [](const OpenRead& read) { return read.answered && !read.differs; };
  const bool may_reorder =
      !setup_.fresh_reads && table_.form() == DataForm::kKeys && !workload.file;
  co_return may_reorder ? std::ranges::all_of(open, agreed) : open.empty();
}

asio::awaitable<void> RunningTest::NoteLastLeader(bool only_new) {
  if (hurry_ || view_.guesses() || !view_.HasLeader() || setup_.options.nodes == 1) co_return;
  if (view_.groups().shape().grouped()) co_return;
  const StoreView::Leader leader = co_await view_.AskLeaderAtRest();
  if (leader.node == nullptr || (only_new && leader.node->name() == named_leader_)) co_return;
  Json mark;
  mark["node"] = leader.node->name();
  setup_.mark("leader", std::move(mark));
}

asio::awaitable<void> RunningTest::BeforeStop() {
  for (const auto& part : parts_) part->BeforeStop();
  co_return;
}

asio::awaitable<void> RunningTest::StopNodes() {
  bool hurry = hurry_;
  std::function<asio::awaitable<void>(Node&)> stop = [this, hurry](Node& node) {
    return hurry ? node.Kill() : setup_.target.Stop(node, kStopTime);
  };
  if (!setup_.options.running) co_await ForEachNode(setup_.cluster, stop);
  if (setup_.options.running) runner_.CloseClients();  // The clean-up needs a connection.
  try {
    co_await setup_.target.CleanUp();
  } catch (const std::exception& left) {
    Warn(left.what());  // The verdict does not depend on it.
  }
  for (const std::string& warning : setup_.target.Warnings()) Warn(warning);
}

asio::awaitable<void> RunningTest::NoteEnd() {
  WriteTestJson();
  co_return;
}

void RunningTest::Close() {
  redraw_.cancel();
  signals_.cancel();
  progress_.Clear();
  try {
    journal_.Close();
  } catch (const std::exception& e) {
    Failed(e.what());
  }
}

asio::awaitable<TestOutcome> RunTest(TestSetup& setup) {
  auto executor = co_await asio::this_coro::executor;
  std::shared_ptr<RunningTest> test;
  std::string error;
  try {
    test = std::make_shared<RunningTest>(setup, executor);
  } catch (const std::exception& e) {
    error = e.what();
  }
  TestOutcome outcome;
  outcome.error = error;
  outcome.error_cause = kSetupFailed;
  if (test) outcome = co_await test->Run();
  co_return outcome;
}

}  // namespace cleave
