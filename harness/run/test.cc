// Runs the phases of a test. Every way out leads through Heal and StopNodes.
#include "harness/run/test.h"

#include <signal.h>
#include <unistd.h>

#include <algorithm>
#include <cstdio>

#include "harness/base/hangup.h"
#include "harness/run/asio.h"
#include "harness/run/audit/audit.h"
#include "harness/run/clients/answers.h"
#include "harness/run/clients/workload_client.h"
#include "harness/run/faults/first_fault.h"
#include "harness/run/faults/heal_faults.h"
#include "harness/run/final/last_writes.h"
#include "harness/run/final/recovery.h"
#include "harness/run/live/progress.h"
#include "harness/run/load/uneven_load.h"
#include "harness/run/logins/secrets.h"
#include "harness/run/nodes/crash_watch.h"
#include "harness/run/nodes/nodes.h"
#include "harness/run/nodes/start_notice.h"
#include "harness/run/record/write_record.h"
#include "harness/run/request/runner_limits.h"
#include "harness/run/spawn.h"
#include "harness/run/store_missing.h"
#include "harness/run/workload_error.h"

namespace cleave {
namespace {

constexpr auto kRedraw = std::chrono::milliseconds(250);
constexpr auto kStopTime = std::chrono::milliseconds(2'000);
/// An interrupted run cannot pass, and a CI job that sent SIGTERM soon sends SIGKILL.
constexpr int64_t kWaitAfterSignal = 7 * kSecond;
/// A machine on which the nodes need long to start needs long for their recovery, too.
constexpr int64_t kRecoveryPerStart = 10, kRecoveryBesideHopeless = 15 * kSecond;
constexpr char kCutShort[] =
    "stopped at a server that crashed at its start (--keep-going goes on all the same)";

// Shared, because a handler of signals_ or redraw_ may be queued already when the test ends.
class Test : public std::enable_shared_from_this<Test> {
 public:
  Test(TestSetup& setup, asio::any_io_executor executor)
      : setup_(setup),
        client_nodes_(NodesWithClients(setup)),
        crashes_(
            setup.target, setup.nemesis, [this](Json exit) { NoteExit(std::move(exit)); },
            setup.options.cluster.empty() && !setup.options.running ? setup.directory.path() : ""),
        journal_(setup.directory.history()),
        runner_(executor, Config()),
        signals_(executor, SIGINT, SIGTERM),
        redraw_(executor),
        progress_(STDERR_FILENO, !setup.options.quiet) {
    if (!HangupIsIgnored()) signals_.add(SIGHUP);
    if (setup.options.running) signals_.add(SIGQUIT);  // to clean up
  }

  asio::awaitable<TestOutcome> Run() {
    setup_.mark = Notes().record;
    on_spawn_error = [weak = weak_from_this()](const std::string& text) {
      if (const auto self = weak.lock()) self->Warn(text);
    };
    AwaitSignal();
    TickLater();
    for (const auto& node : setup_.cluster.nodes()) node->SetWatcher(&crashes_);
    std::function<asio::awaitable<void>()> body = [this] { return Body(); };
    std::function<asio::awaitable<void>()> heal = [this] { return Heal(); };
    std::function<asio::awaitable<void>()> after = [this] { return AfterHeal(); };
    std::function<asio::awaitable<void>()> stop = [this] { return StopNodes(); };
    std::function<asio::awaitable<void>()> hold = [this] { return Hold(); };
    co_await Guarded(body);
    co_await Guarded(hold);
    co_await Guarded(heal);
    if (setup_.after_faults) co_await Guarded(setup_.after_faults);
    if (outcome_.error.empty() && prepared_ && !hurry_ && WantsMore()) co_await Guarded(after);
    co_await Guarded(hold);
    stopped_at_ = runner_.Now();
    co_await Guarded(stop);
    for (const auto& node : setup_.cluster.nodes()) node->SetWatcher(nullptr);
    NoticeLoss();
    if (setup_.release) co_await setup_.release(&outcome_.warnings);
    Phase("done");
    std::function<asio::awaitable<void>()> note = [this] { return NoteEnd(); };
    co_await Guarded(note);
    on_spawn_error = nullptr;
    Close();
    outcome_.counts = runner_.counts();
    co_return outcome_;
  }

 private:
  RunnerConfig Config() {
    RunnerConfig config = RunnerLimitsOf(setup_);
    config.open = [this](int32_t process, int32_t thread) {
      Node& node = NodeOf(thread);
      auto client = setup_.open ? setup_.open(node, process) : setup_.target.Open(node, process);
      return ClientOfWorkload(setup_.workload, setup_.options.value_size, std::move(client));
    };
    config.node_of = [this](int32_t thread) { return NodeOf(thread).name(); };
    config.nemesis = setup_.nemesis;
    config.journal = &journal_;
    config.log = [this](const std::string& line) { Log(line); };
    config.observe = [this](const Event& event) { Observe(event); };
    return config;
  }

  /// Distributes the threads over the nodes that have clients.
  Node& NodeOf(int32_t thread) {
    return *client_nodes_[static_cast<size_t>(thread) % client_nodes_.size()];
  }

  void Observe(const Event& event) {
    if (event.process == kNemesis) {
      struck_ = true;
      nemesis_works_ = event.type == EventType::kInvoke;
      crashes_.NoteFaults();
      if (setup_.workload.after_fault) setup_.workload.after_fault();
    } else {
      ObserveClient(event);
    }
    if (setup_.audit) setup_.audit->Take(event, phase_ == "final");
    if (setup_.observe) setup_.observe(event);
    if (!setup_.online.take || !outcome_.violation.empty()) return;
    outcome_.violation = setup_.online.take(event);
    if (outcome_.violation.empty()) return;
    if (setup_.online.found) outcome_.early = setup_.online.found();
    Log("violation: " + outcome_.violation);
    if (Convicted()) StopSoon("main");  // Final reads go on: they show what became of everything.
  }

  void ObserveClient(const Event& event) {
    const Workload& workload = setup_.workload;
    const int32_t thread = event.process % setup_.options.concurrency;
    crashes_.TakeOperation(NodeOf(thread), event);
    if (phase_ == "main") writes_->Take(event, NodeOf(thread), struck_);
    if (workload.on_event) workload.on_event(event);
    if (event.type == EventType::kInvoke) return;
    answers_.Take(event, NodeOf(thread), phase_ == "final", struck_);
    if (phase_ == "final" && !answers_.NeverWorked(true).empty()) StopSoon("final");
    if (workload.on_result && event.type == EventType::kOk)
      workload.on_result(thread, event.f, event.key, event.value);
  }

  /// Not at once, because the runner is recording an event now.
  void StopSoon(const char* phase) {
    asio::post(redraw_.get_executor(), [weak = weak_from_this(), phase] {
      const auto self = weak.lock();
      if (self && self->phase_ == phase) self->runner_.Stop();
    });
  }

  /// The target may keep them for longer than the test lives.
  RunNotes Notes() {
    const std::weak_ptr<Test> weak = weak_from_this();
    const auto record = [weak](const std::string& what, Json value) {
      const auto self = weak.lock();
      if (!self || self->phase_ == "done") return;
      if (value.contains("ended")) RedactStrings(&value["ended"]);
      self->Log(what + " " + DumpJson(value));
      self->Mark(what, std::move(value));
    };
    const auto end_main_phase = [weak] {
      const auto self = weak.lock();
      if (self && self->phase_ == "main") self->runner_.Stop();
    };
    return {record, end_main_phase};
  }

  /// After a violation only final reads are worth the wait. Once everything is healed, they show
  /// whether data that was missing during a fault is lost or was only late.
  /// After a hold they would also show what the user has done to the store.
  bool WantsMore() const { return !held_ && (!Convicted() || setup_.workload.final_generator); }

  /// Whether the test has found a violation and stops for it: nothing that the store still does can
  /// change the verdict.
  bool Convicted() const { return !outcome_.violation.empty() && !setup_.options.keep_going; }

  /// Stops the clients' operations, but never healing.
  void StopClients() {
    if (phase_ == "main" || phase_ == "final") runner_.Stop();
  }

  void Log(const std::string& line) { setup_.directory.log().Write(line); }

  void Phase(const char* phase) {
    phase_ = phase;
    Log(std::string("phase ") + phase);
    Json mark = {{"phase", phase}};
    // Until now the clients may have waited for answers, and nobody asked anything new.
    if (phase_ == "heal") {
      mark["clients-stopped-ms"] = static_cast<double>(runner_.exhausted_at()) / 1e6;
      if (ballast_time_ > 0) mark["ballast-ms"] = ballast_time_ / kMillisecond;
    }
    if (phase_ == "done") mark["stop-ms"] = (runner_.Now() - stopped_at_) / kMillisecond;
    Mark("phase", std::move(mark));
  }

  /// A server that ends before all are ready is a failure of the setup, and no verdict.
  void NoteExit(Json exit) {
    if (start_time_ == 0 || held_) return;
    Log("server-exit " + DumpJson(exit));
    if (exit["cause"] == "crash" && EndsForDaemon(exit["node"])) return;
    if (exit["cause"] == "crash" && setup_.scene && setup_.scene->Crashed(exit)) StopSoon("main");
    Mark("server-exit", std::move(exit));
    // The run is invalid by now. Only the recovery can show whether the server ever starts again.
    const auto at_start = [this](const auto& node) { return crashes_.CrashedAtStart(*node); };
    const bool may_stop = phase_ == "main" && !setup_.options.keep_going;
    if (!may_stop || std::ranges::none_of(setup_.cluster.nodes(), at_start)) return;
    if (!std::exchange(cut_short_, true)) Warn(kCutShort);
    runner_.Stop();
  }

  /// So is a server that goes into the background, although it may be ready a moment before.
  bool EndsForDaemon(const Json& name) {
    const auto& nodes = setup_.cluster.nodes();
    const auto node = std::ranges::find_if(nodes, [&](const auto& n) { return name == n->name(); });
    if (node == nodes.end() || !(*node)->Exit().daemonized || FirstFault::HasBegun()) return false;
    Failed("node " + DescribeNode(**node));
    outcome_.error_cause = kSetupFailed;
    StopClients();
    return true;
  }

  /// The journal may fail, e.g. because the disk is full.
  void Mark(const std::string& what, Json value) {
    try {
      runner_.Mark(what, std::move(value));
    } catch (const std::exception& e) {
      Failed(e.what());
    }
  }

  // The first failure is the one to report: others may follow from it.
  void Failed(const std::string& why, const char* cause = nullptr) {
    Log("failed: " + why);
    if (!outcome_.error.empty()) return;
    outcome_.error = Redact(why);
    outcome_.error_cause = cause != nullptr ? cause : prepared_ ? kEnvironmentFailed : kSetupFailed;
  }

  void Warn(const std::string& what) {
    Log(what);
    outcome_.warnings.push_back(Redact(what));
  }

  // Runs a step. If it fails, the later steps can still clean up.
  asio::awaitable<void> Guarded(const std::function<asio::awaitable<void>()>& step) {
    std::exception_ptr error;
    try {
      co_await step();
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

  asio::awaitable<void> Body() {
    outcome_.origin = std::chrono::system_clock::now().time_since_epoch().count() - runner_.Now();
    Phase("setup");
    WriteTestJson();
    co_await setup_.target.Prepare(setup_.cluster);
    WriteTestJson();  // now the target knows its version
    if (outcome_.interrupted) co_return;
    std::function<asio::awaitable<void>(Node&)> start = [this](Node& node) {
      return setup_.target.Start(node);
    };
    const int64_t begin = runner_.Now();
    if (!setup_.options.running) co_await ForEachNode(setup_.cluster, start);
    start_notice_.Begin(setup_.cluster, "start", begin);
    co_await start_notice_.AwaitStart(setup_.cluster, setup_.target, setup_.setup_time,
                                      &outcome_.interrupted);
    if (outcome_.interrupted) co_return;
    start_time_ = runner_.Now() - begin;
    for (const auto& node : setup_.cluster.nodes()) crashes_.Served(*node);
    co_await setup_.target.BeforeClients(Notes());
    if (setup_.before_clients) co_await setup_.before_clients();
    writes_.emplace(setup_.workload);  // It may have changed just now.
    prepared_ = true;
    Phase("main");
    GeneratorPtr clients = setup_.workload.generator;
    if (GeneratorPtr ballast = BallastOf(setup_.options, &clients)) {
      const int64_t before = runner_.Now();
      co_await runner_.Run(ballast);
      ballast_time_ = runner_.Now() - before;
    }
    limit_at_ = runner_.Now() + setup_.options.time_limit;
    if (setup_.nemesis != nullptr) setup_.nemesis->MainPhaseBegan(runner_.Now());
    GeneratorPtr generator = MainGenerator(setup_.options, clients, setup_.nemesis_generator,
                                           setup_.spare.get(), setup_.overtime);
    if (!Convicted() && outcome_.error.empty() && !outcome_.interrupted)
      co_await runner_.Run(generator);
  }

  asio::awaitable<void> Hold() {
    if (setup_.scene == nullptr || !prepared_ || held_) co_return;
    const std::string why = co_await setup_.scene->WhyHold(outcome_);
    if (held_ = !why.empty(); !held_) co_return;
    if (setup_.after_faults) co_await Guarded(setup_.after_faults);  // Nothing changes the scene.
    if (phase_ == "main") Warn("a hold skips the final reads, so missing data may only be late");
    progress_.Clear();
    co_await setup_.scene->Hold(why, outcome_);
  }

  asio::awaitable<void> Heal() {
    Phase("heal");
    if (setup_.nemesis == nullptr) co_return;
    setup_.nemesis->MainPhaseEnded();
    const std::function<void(const std::string&)> log = [this](const auto& line) { Log(line); };
    const std::exception_ptr error = co_await HealFaults(*setup_.nemesis, runner_, log);
    for (const std::string& fault : setup_.nemesis->Active()) Warn("not healed: " + fault);
    if (error) std::rethrow_exception(error);
  }

  asio::awaitable<void> AfterHeal() {
    Phase("recovery");
    if (setup_.target.AfterClients()) runner_.CloseClients();
    const int64_t asked = setup_.options.recovery_time;
    RecoveryPhase phase{.cluster = setup_.cluster,
                        .target = setup_.target,
                        .roles = setup_.roles,
                        .limit = asked > 0 ? std::max(asked, kRecoveryPerStart * start_time_) : 0,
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
    if (!hurry_) co_await ReadAndWrite(phase);
    if (hurry_ && phase_ == "final") outcome_.recovery = Recovery{};
  }

  asio::awaitable<void> ReadAndWrite(const RecoveryPhase& phase) {
    const Workload& workload = setup_.workload;
    Recovery& recovery = outcome_.recovery;
    const LastPhase last{phase, workload, runner_, client_nodes_};
    const std::map<std::string, std::string> unready = recovery.missing;
    if (workload.final_generator || workload.write_again || workload.go_on) Phase("final");
    if (workload.final_generator) co_await JudgeFinalReads(last, answers_, &recovery);
    if (setup_.audit) co_await setup_.audit->BeforeLastWrites(last, &outcome_);
    // Writes are worth the wait only if the run can still pass.
    const bool writes = phase.limit > 0 && outcome_.violation.empty() && !outcome_.interrupted;
    co_await EndRecovery(last, setup_.options, writes ? &*writes_ : nullptr, unready, &recovery);
    if (setup_.audit) co_await setup_.audit->AfterLastWrites(last, &outcome_);
  }

  asio::awaitable<void> StopNodes() {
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

  /// Whoever judges the run again must know what its history does not show.
  asio::awaitable<void> NoteEnd() {
    WriteTestJson();
    co_return;
  }

  void WriteTestJson() { RecordTest(setup_, outcome_, phase_ == "done"); }

  void Close() {
    redraw_.cancel();
    signals_.cancel();
    progress_.Clear();
    try {
      journal_.Close();
    } catch (const std::exception& e) {
      Failed(e.what());
    }
  }

  void AwaitSignal() {
    signals_.async_wait([weak = weak_from_this()](boost::system::error_code error, int signal) {
      auto self = weak.lock();
      if (!error && self) self->OnSignal(signal);
    });
  }

  void OnSignal(int signal) {
    // A closing terminal sends SIGHUP more than once: its shell does, and the kernel.
    if (signal == SIGQUIT || (outcome_.interrupted && signal != SIGHUP)) hurry_ = true;
    outcome_.interrupted = true;
    interrupted_at_ = runner_.Now();
    Log("interrupted by signal " + std::to_string(signal) + (hurry_ ? " again" : ""));
    // Only a second signal stops final reads.
    if (phase_ != "final" || hurry_) StopClients();
    AwaitSignal();
  }

  void HurryAfterSignal() {
    if (hurry_ || !outcome_.interrupted) return;
    if (runner_.Now() - interrupted_at_ < kWaitAfterSignal) return;
    Log("interrupted: waits no longer for the store");
    hurry_ = true;
    StopClients();
  }

  void ExplainWait() {
    const std::string notice = start_notice_.Take(setup_.target, runner_.Now());
    if (notice.empty()) return;
    Log(notice);
    progress_.Clear();
    std::fprintf(stderr, "cleave: %s\n", notice.c_str());
  }

  /// A lost machine or a full disk is the cause of all other failures, so the run ends at once.
  void NoticeLoss() {
    const std::string lost = setup_.lost ? setup_.lost() : "";
    if (lost.empty() && crashes_.FullDisk().empty()) return;
    outcome_.error = Redact(lost.empty() ? crashes_.FullDisk() : lost);
    if (outcome_.error_cause.empty()) outcome_.error_cause = kEnvironmentFailed;
    if (!lost.empty()) outcome_.error_cause = kMachineLost;
    outcome_.recovery = Recovery{};
    hurry_ = true;
    StopClients();
  }

  void TickLater() {
    redraw_.expires_after(kRedraw);
    redraw_.async_wait([weak = weak_from_this()](boost::system::error_code error) {
      auto self = weak.lock();
      if (error || !self || self->phase_ == "done") return;
      if (self->start_time_ > 0) self->crashes_.ReadLogs();
      if (self->phase_ == "setup" || self->phase_ == "recovery") self->ExplainWait();
      self->HurryAfterSignal();
      if (self->hurry_ && self->outcome_.interrupted && self->setup_.hurry) self->setup_.hurry();
      self->NoticeLoss();
      if (!self->nemesis_works_ && (self->phase_ == "main" || self->phase_ == "final"))
        self->crashes_.RestartInterrupted(self->redraw_.get_executor(), self->setup_.cluster);
      if (self->progress_.shown() && !self->held_) self->Draw();
      self->TickLater();
    });
  }

  void Draw() {
    ProgressState state{.phase = phase_, .elapsed = runner_.Now(), .counts = runner_.counts()};
    if (phase_ == "main") state.left = limit_at_ - state.elapsed;
    if (setup_.online.words) state.verdict = setup_.online.words();
    if (setup_.nemesis != nullptr) state.faults = setup_.nemesis->Active();
    progress_.DrawWithRate(std::move(state));
  }

  TestSetup& setup_;
  const std::vector<Node*> client_nodes_;
  CrashWatch crashes_;
  FinalAnswers answers_;
  std::optional<WriteCheck> writes_;
  Journal journal_;
  Runner runner_;
  asio::signal_set signals_;
  asio::steady_timer redraw_;
  Progress progress_;
  StartNotice start_notice_;
  TestOutcome outcome_;
  std::string phase_ = "setup";
  bool prepared_ = false, hurry_ = false, cut_short_ = false, nemesis_works_ = false, held_ = false;
  bool struck_ = false;     // the nemesis has acted
  int64_t start_time_ = 0;  // nanoseconds until all nodes were ready
  int64_t ballast_time_ = 0, interrupted_at_ = 0, stopped_at_ = 0, limit_at_ = 0;
};

}  // namespace

asio::awaitable<TestOutcome> RunTest(TestSetup& setup) {
  auto executor = co_await asio::this_coro::executor;
  std::shared_ptr<Test> test;
  std::string error;
  try {
    test = std::make_shared<Test>(setup, executor);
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
