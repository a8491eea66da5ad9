// Keeps the scene of a failure: holds the cluster for --on-failure hold, and saves the data
// directories at the first violation and after power losses.
#include <algorithm>
#include <future>
#include <iostream>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "harness/cluster/local_node.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/write_record.h"
#include "harness/controller/scene/hold.h"
#include "harness/controller/scene/saved_data.h"
#include "harness/history/verdict_words.h"
#include "harness/record/data_folder.h"
#include "harness/record/logins/secrets.h"
#include "harness/record/request/run_place.h"
#include "harness/run/nodes/work_aside.h"
#include "harness/verdict/judge.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

using namespace std::chrono_literals;

class KeptScene : public FailureScene {
 public:
  explicit KeptScene(const LiveRun& run)
      : io_(run.io),
        plan_(run.plan),
        outside_(run.outside),
        setup_(run.setup),
        saved_(DataOfRun(setup_.directory.path()), static_cast<uint64_t>(plan_.options.save_data)
                                                       << 20) {}

  ~KeptScene() override { CollectCopy(1min); }

  bool Saves() const { return plan_.options.save_data > 0 && IsLocal(plan_.options); }

  bool Holds() const override { return plan_.options.on_failure == "hold"; }

  void Take(const Event& event, RunPhase) override { events_ = event.index; }

  /// The pause for a copy could start an election, so a scene that will be held gets none.
  bool AtViolation(const std::string&) override {
    failed_ = true;
    if (Holds() || !Saves()) return Holds();
    if (idle_) {
      SaveAtViolation();
    } else {
      asio::post(io_, [this] { SaveAtViolation(); });  // The runner is recording an event now.
    }
    return false;
  }

  asio::awaitable<std::string> FindViolation(const TestOutcome& outcome, RunPhase phase) override {
    if (!IsWorthJudging(outcome, phase)) co_return "";
    // Local workers add effects all the time, and a thread could read a half-written history. But
    // agents must hear from the event loop meanwhile.
    std::optional<RecordedRun> run;
    if (IsLocal(plan_.options)) run = ReadRun(setup_.directory.path());
    const std::function<Json()> judge = [this, outcome, phase, &run] {
      return JudgeSoFar(run ? std::move(*run) : ReadRun(setup_.directory.path()), outcome, phase);
    };
    const Json found = co_await WorkAside(judge);
    idle_ = found != Json("");
    co_return found.get<std::string>();
  }

  asio::awaitable<void> Hold(std::string why, const TestOutcome& outcome) override {
    const std::vector<std::string> faults = setup_.nemesis->Active();
    setup_.directory.log().Write(Format("holds at {}", why));
    std::cerr << "cleave: holding at " << Redact(why) << "\n  "
              << (faults.empty() ? "No fault is in force."
                                 : Format("Faults in force: {}", Join(faults)))
              << "\n";
    const HeldCluster held = {plan_, outside_, setup_.cluster, setup_.target,
                              setup_.directory.path()};
    const std::function<bool()> over = [&] {
      return outcome.interrupted || !outcome.error.empty();
    };
    co_await HoldCluster(held, over);
  }

  /// A thread makes the copy while the nodes are down. Its processor time and the waits for it may
  /// take only a share of the run's time, because a valid run has no use for copies.
  Evidence SaveAfterPowerLoss(const std::vector<Node*>& nodes) {
    const std::string name = Format("power-loss-{}", ++power_losses_);
    // After a failure, it would displace the copies that show the cause.
    if (failed_ || !CollectCopy(0ms) || TimeForCopies() <= 0ms) return Evidence::object();
    abandoned_ = false;
    copied_nodes_ = nodes;
    std::map<std::string, DataSource> sources;
    for (Node* node : nodes) {
      sources[node->name()] = DataOf(*node);
      sources[node->name()].abandoned = &abandoned_;
      Local(*node).before_start = [this, node] { EndCopyOf(node); };
    }
    copy_ = std::async(std::launch::async, [this, name, sources] {
      const std::string why = saved_.Save(name, sources);
      timespec used = {};
      clock_gettime(CLOCK_THREAD_CPUTIME_ID, &used);
      spent_ += used.tv_sec * kSecond + used.tv_nsec;
      return name + (why.empty() ? " is saved" : Format(" is not saved: {}", why));
    });
    return {{"copy", name}};
  }

  /// Returns whether no copy is being made any more.
  bool CollectCopy(std::chrono::nanoseconds patience) {
    if (!copy_.valid()) return true;
    if (copy_.wait_for(patience) != std::future_status::ready) return false;
    setup_.directory.log().Write(copy_.get());
    return true;
  }

 private:
  static constexpr auto kLongestWait = 250ms;
  static constexpr int64_t kMostEventsJudgedEarly = 50'000;
  static constexpr int kShareOfTime = 40;  // one part in so many

  static LocalNode& Local(Node& node) { return static_cast<LocalNode&>(node); }

  static DataSource DataOf(Node& node) {
    DataSource source = {Local(node).DataBelowDisk()};
    if (const FileView* view = Local(node).view()) {
      source.planted = std::make_shared<FileView::PlantedFiles>(view->Planted());
    }
    return source;
  }

  bool IsWorthJudging(const TestOutcome& outcome, RunPhase phase) const {
    const bool before_healing = phase == RunPhase::kMain;
    // A user's cluster is healed without delay, and --max-rpo needs the final reads.
    if (before_healing && (MayDisturbOthers(plan_.options) || !plan_.options.max_rpo.empty())) {
      return false;
    }
    if (Holds()) return true;
    // The run's directory keeps the data of the end anyway.
    if (!Saves() || phase == RunPhase::kDone) return false;
    if (outcome.audit.contains("findings")) return true;
    // A valid run has no use for a copy, so it must not pay much for the question.
    const bool own_check = plan_.workload.file && plan_.workload.file->HasOwnCheck();
    return !own_check && events_ <= kMostEventsJudgedEarly;
  }

  std::chrono::nanoseconds TimeForCopies() const {
    const auto age = std::chrono::steady_clock::now() - began_;
    return kLongestWait + age / kShareOfTime - std::chrono::nanoseconds(spent_);
  }

  /// The node's server is about to start. A long delay would make another fault of the power loss.
  void EndCopyOf(const Node* node) {
    if (abandoned_ || !std::ranges::contains(copied_nodes_, node)) return;
    const auto before = std::chrono::steady_clock::now();
    abandoned_ = !CollectCopy(std::min<std::chrono::nanoseconds>(kLongestWait, TimeForCopies()));
    spent_ += (std::chrono::steady_clock::now() - before) / 1ns;
  }

  /// All servers stand still, so the copy is what a kill of all would leave. It blocks the event
  /// loop, because no fault may pause or resume a node in between.
  void SaveAtViolation() {
    std::map<std::string, DataSource> sources;
    std::vector<Node*> paused;
    std::string why;
    CollectCopy(1min);
    try {
      for (const auto& node : setup_.cluster.nodes()) {
        sources[node->name()] = DataOf(*node);
        sources[node->name()].mount = Local(*node).DiskFolder();
        if (node->Running() && !node->Paused()) paused.emplace_back(node.get())->Pause();
      }
      why = saved_.Save("violation", sources);
    } catch (const std::runtime_error& error) {
      why = error.what();
    }
    for (Node* node : paused) node->Resume();
    setup_.directory.log().Write(why.empty() ? "saved the data"
                                             : Format("data not saved: {}", why));
    if (!why.empty()) setup_.options.warnings.push_back(Format("the data was not saved: {}", why));
  }

  std::string JudgeSoFar(RecordedRun run, const TestOutcome& outcome, RunPhase phase) const {
    run.workload = plan_.workload.file;
    NoteOutcome(outcome, &run.test.value());
    CheckOptions options;
    options.prefix = phase == RunPhase::kMain;
    if (!Holds()) options.timeout = 1s;
    for (const CheckResult& result : Judge(run, JudgesOf(run, options)).results) {
      if (result.verdict != Verdict::kInvalid) continue;
      return Format("a violation: {}", result.anomalies.empty()
                                           ? result.reason
                                           : WhatHappened(result.anomalies.front().explanation));
    }
    return "";
  }

  asio::io_context& io_;
  const Plan& plan_;
  const Outside& outside_;
  TestSetup& setup_;
  SavedData saved_;
  const std::chrono::steady_clock::time_point began_ = std::chrono::steady_clock::now();
  std::atomic<int64_t> spent_ = 0;  // nanoseconds, on copies after power losses
  std::atomic<bool> abandoned_ = false;
  std::vector<Node*> copied_nodes_;
  int power_losses_ = 0;
  int64_t events_ = 0;
  bool failed_ = false;
  bool idle_ = false;              // FindViolation has found the violation, so no client works
  std::future<std::string> copy_;  // last, so that its thread ends first
};

}  // namespace

void SetUpScene(const LiveRun& run) {
  const auto owned = std::make_shared<KeptScene>(run);
  KeptScene* const scene = owned.get();
  run.setup.parts.push_back(owned);
  run.setup.scene = scene;
  if (!scene->Saves()) return;
  run.nemesis.context().save_data = [scene](const std::vector<Node*>& nodes) {
    return scene->SaveAfterPowerLoss(nodes);
  };
}

}  // namespace cleave
