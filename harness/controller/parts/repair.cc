// Runs the target's "repair" on each replica, between the last healing and the final reads. It
// compares the replicas before and afterwards, by their dumps or else by reads.
#include "harness/base/format.h"
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/audit/replicas.h"
#include "harness/controller/phases/final/last_phase.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/live/replica_nodes.h"
#include "harness/run/sleep.h"
#include "harness/verdict/judge_repair.h"
#include "targets/described/audit/audit_file.h"
#include "targets/described/running.h"
#include "targets/releases/releases.h"

namespace cleave {
namespace {

class RepairPart : public RunPart {
 public:
  RepairPart(const TestSetup& setup, AuditPlan audit) : setup_(setup), audit_(std::move(audit)) {}

  void Take(const Event& event, RunPhase) override {
    constexpr size_t kMostKeysToCompare = 2000;
    if (event.process == kNemesis || event.f != "read") return;
    if (keys_.size() < kMostKeysToCompare) keys_.insert(event.key);
  }

  asio::awaitable<void> BeforeFinalReads(const LastPhase& phase) override {
    RepairRecord record;
    record.tried = !setup_.options.running && phase.recovery.limit > 0;
    if (!record.tried) {
      record.failure = setup_.options.running ? "Cleave repairs no store that it did not start"
                                              : "--recovery-time 0 leaves no time for the repair";
    } else {
      record.before = co_await Compare(phase);
    }
    const std::vector<Node*> nodes = ReplicaNodes(setup_, phase.nodes);
    for (const Node* node : nodes) {
      if (record.failure.empty()) record.failure = co_await Repair(*node, phase.recovery);
    }
    waits_for_.clear();
    if (record.failure.empty()) record.after = co_await Compare(phase);
    setup_.mark(kRepairMark, ToJson(record));
  }

  std::string WaitsFor() const override { return waits_for_; }

 private:
  /// Returns why it has failed. A node that has just started may not know its peers yet.
  asio::awaitable<std::string> Repair(const Node& node, const RecoveryPhase& recovery) {
    waits_for_ = Format("the repair of {}", node.name());
    const DescribedStore& store = *setup_.target.described_store();
    const std::chrono::milliseconds limit(recovery.limit / kMillisecond);
    for (const auto end = std::chrono::steady_clock::now() + limit;;) {
      const ProbeAnswer answer =
          co_await store.Ask(store.file().action_commands.at("repair"), node, limit);
      if (answer.yes()) co_return "";
      if (*recovery.give_up || std::chrono::steady_clock::now() > end) {
        co_return Format("{} {}", waits_for_, Redact(answer.Words()));
      }
      co_await Sleep(std::chrono::seconds(1));
    }
  }

  asio::awaitable<Disagreement> Compare(const LastPhase& phase) const {
    return audit_.dump ? CompareDumps(phase) : CompareReads(phase);
  }

  asio::awaitable<Disagreement> CompareDumps(const LastPhase& phase) const {
    const std::function<bool()> stop = [&phase] { return *phase.recovery.give_up; };
    const std::vector<Node*> nodes = ReplicaNodes(setup_, phase.nodes);
    Dumps dumps;
    for (Node* node : nodes) {
      const AuditAnswer answer = co_await audit_.dump(*node, stop);
      if (answer.kind != AuditAnswer::kDone) co_return Disagreement();
      try {
        dumps[node->name()] = ParseDump(answer.output);
      } catch (const std::runtime_error&) {
        co_return Disagreement();  // The audit says what is wrong with it.
      }
    }
    Ignored ignored = {audit_.local};
    std::set<std::string> all, differing;
    for (auto& [node, dump] : dumps) {
      ignored.paths.merge(dump.transient);
      for (const auto& [name, object] : dump.AllObjects()) all.insert(name);
    }
    std::erase_if(all, [&ignored](const std::string& name) { return ignored.Has(name); });
    std::map<std::string, double> goals;
    for (const CopyDifference& one : LookAtReplicas(dumps, ignored, true, &goals).differences) {
      differing.insert(one.object);
    }
    co_return Disagreement{all.size(), differing.size(),
                           differing.empty() ? "" : *differing.begin()};
  }

  asio::awaitable<Disagreement> CompareReads(const LastPhase& phase) const {
    std::vector<Op> reads;
    reads.reserve(keys_.size());
    for (const Json& key : keys_) reads.push_back(MakeOp("read", nullptr, key));
    NodeRequests answers = co_await phase.clients.AskEach(phase.nodes, reads, phase.recovery.limit);
    std::map<Json, std::vector<Json>> values;  // by key
    for (NodeRequest& answer : answers) {
      Json& value = answer.done.value;
      if (value.is_array()) std::sort(value.begin(), value.end());  // A set has no order.
      values[answer.op.key].push_back(value);
    }
    Disagreement seen;
    for (const auto& [key, copies] : values) {
      if (copies.size() < phase.nodes.size()) continue;
      ++seen.compared;
      if (std::count(copies.begin(), copies.end(), copies[0]) == std::ssize(copies)) continue;
      if (seen.differing++ == 0 && !key.is_null()) seen.example = PlainText(key);
    }
    co_return seen;
  }

  const TestSetup& setup_;
  const AuditPlan audit_;
  std::set<Json> keys_;
  std::string waits_for_;
};

}  // namespace

void SetUpRepair(const LiveRun& run) {
  const Plan& plan = run.plan;
  if (!run.setup.target.Description().contains("repair")) return;
  AuditPlan audit;
  if (!plan.options.running && !plan.options.no_audit) {
    TargetOptions options;
    options.flags = WithReleaseFolder(*plan.target, plan.options.target_flags);
    options.interface = plan.workload.interface;
    audit = AuditPlanOf(*plan.target, options, run.setup.target, run.setup.cluster);
  }
  run.setup.parts.push_back(std::make_shared<RepairPart>(run.setup, std::move(audit)));
}

}  // namespace cleave
