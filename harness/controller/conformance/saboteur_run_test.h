// One real run on the saboteur, in the test's own process: the workload, a fault, the final phases,
// the audit's restart and the judge.
#pragma once

#include "checkers/promise.h"
#include "harness/controller/conformance/saboteur_store_test.h"
#include "harness/controller/phases/audit/audit.h"
#include "harness/history/convergence.h"
#include "harness/plan/plan_workload.h"
#include "harness/run/generators/generator_parts.h"
#include "harness/run/memory_test.h"
#include "harness/run/nodes/group_teller.h"
#include "harness/verdict/judge.h"

namespace cleave {

struct SabotagedTest {
  Sabotage how;
  WorkloadSource workload;
  std::string model;
  bool groups = false;
  uint64_t seed = 1;
};

class SabotagedRun {
 public:
  SabotagedRun(const std::filesystem::path& store, SabotagedTest test)
      : test_(std::move(test)),
        directory_(store, "memory", test_.workload.name),
        cluster_(3, directory_.path()),
        setup_{OptionsOf(test_), "test", directory_, cluster_, target_, {}, &nemesis_, nullptr} {
    setup_.workload = test_.workload.make(setup_.options);
    setup_.fresh_reads = ForbidsStaleReads({test_.model});
    store_.emplace(setup_.workload.interface, test_.how);
    store_->Reach(Sabotage::kFromStart);
    if (setup_.workload.set_up) setup_.workload.set_up(&setup_);
    setup_.nemesis_generator = std::make_shared<FaultOnCue>(this);
    nemesis_.on_start = [this] { store_->Reach(Sabotage::kFromFirstFault); };
    nemesis_.on_stop = [this] { store_->Reach(Sabotage::kAfterLastFault); };
    target_.open = [this](Node& node) { return std::make_unique<Connection>(this, node.name()); };
    target_.run = this;
    if (test_.how.what == Sabotage::kFollowersRefuse) target_.leader = "n2";
    AuditPlan audit;
    audit.restart = AuditPlan::kKill;
    audit.reads_may_lag = !setup_.fresh_reads;
    if (test_.how.Lasts()) audit.patience = kSecond / 10;
    setup_.parts.push_back(std::make_shared<Audit>(audit, setup_, std::span<const FaultInfo>()));
  }

  asio::awaitable<TestOutcome> Play() { return RunTest(setup_); }

  const SabotagedTest& test() const { return test_; }
  const std::filesystem::path& path() const { return directory_.path(); }
  const Saboteur& store() const { return *store_; }
  const Workload& workload() const { return setup_.workload; }
  RecordedRun Recorded() const {
    RecordedRun run = ReadRun(directory_.path());
    run.workload = setup_.workload.file;
    return run;
  }

 private:
  static constexpr int64_t kOperations = 150;

  /// A harmless behaviour gets so much time that no load on this machine can use it up.
  static TestOptions OptionsOf(const SabotagedTest& test) {
    TestOptions options;
    options.target = "memory";
    options.workload = test.workload.name;
    options.consistency = test.model;
    options.seed = test.seed;
    options.quiet = true;
    options.nodes = 3;
    options.concurrency = 6;
    options.ops = kOperations;
    options.ops_per_key = 20;
    options.rate = 0;
    if (test.workload.make(options).interface == "lock") {  // Each holder waits for seconds.
      options.key_count = 48;
      options.concurrency = 96;
      options.rate = 100;
    }
    options.op_timeout = 600 * kSecond;
    options.recovery_time = test.how.Lasts() ? kSecond : 600 * kSecond;
    return options;
  }

  /// The only fault begins after a third of the operations, and lasts until the main phase ends.
  class FaultOnCue : public Generator {
   public:
    explicit FaultOnCue(const SabotagedRun* run) : run_(*run) {}
    Step Next(const Context& context, const GeneratorPtr& self) const override {
      if (run_.requests_ < run_.setup_.options.ops / 3) return gen::Pending(self);
      return gen::Ask(gen::Once(MakeOp("start-kill")), context);
    }

   private:
    const SabotagedRun& run_;
  };

  class Connection : public Client {
   public:
    Connection(SabotagedRun* run, std::string node) : run_(*run), node_(std::move(node)) {}
    ~Connection() override {
      if (process_) run_.store_->EndSession(*process_);
    }
    asio::awaitable<Completion> Invoke(const Invocation& op) override {
      process_ = op.process;
      asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::milliseconds(1));
      co_await timer.async_wait(asio::use_awaitable);
      // The calls of one operation have one deadline.
      run_.requests_ += std::exchange(deadline_, op.deadline) != op.deadline;
      co_return run_.store_->Serve(op, node_);
    }

   private:
    SabotagedRun& run_;
    const std::string node_;
    int64_t deadline_ = 0;
    std::optional<int32_t> process_;
  };

  /// A node starts a second time only in the audit.
  struct RestartedTarget : MemoryTarget, GroupTeller {
    asio::awaitable<void> Start(Node& node) override {
      if (++starts > 3) run->store_->Reach(Sabotage::kAfterRestart);
      return MemoryTarget::Start(node);
    }
    asio::awaitable<void> BeforeClients(RunNotes notes) override {
      const std::vector<ReplicaGroup> groups = co_await Groups();
      const StoreShape shape = {groups, StoreShape::kDeclared};
      for (const Json& event : GroupEvents({}, shape)) notes.record(kGroupMark, event);
    }
    GroupTeller* group_teller() override { return run->test_.groups ? this : nullptr; }
    asio::awaitable<std::vector<ReplicaGroup>> Groups() override {
      const NodeSet all = {"n1", "n2", "n3"};
      std::vector<ReplicaGroup> groups;
      if (run->test_.groups) groups = {{"g1", all, "n1"}, {"g2", all, "n1"}};
      co_return groups;
    }

    SabotagedRun* run = nullptr;
    int starts = 0;
  };

  const SabotagedTest test_;
  std::optional<Saboteur> store_;
  int64_t requests_ = 0;
  RunDirectory directory_;
  MemoryCluster cluster_;
  RestartedTarget target_;
  MemoryNemesis nemesis_;
  TestSetup setup_;
};

}  // namespace cleave
