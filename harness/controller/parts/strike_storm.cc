// Shows the clients' requests to a storm of strikes.
#include "nemesis/strikes/strike_storm.h"

#include "harness/controller/parts/parts.h"
#include "nemesis/sequences/sequences.h"
#include "workloads/registry.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

class StrikeStormPart : public RunPart {
 public:
  explicit StrikeStormPart(const LiveRun& run)
      : workload_(run.setup.workload), equipment_(run.plan.storm) {
    stage_.without = equipment_.without;
    stage_.slows_disks = std::ranges::contains(equipment_.faults, "power-loss", &FaultInfo::name) &&
                         !IsAvoided(AvoidedOnAnyNode(*run.plan.target), "disk-slow", "one");
    const WorkloadInfo* const info = FindWorkload(run.plan.options.workload);
    has_free_transactions_ = info != nullptr && info->search.keyed;
    stage_.op_timeout = run.plan.options.op_timeout;
    stage_.clients = run.plan.options.concurrency;
    run.nemesis.context().strikes = &stage_;
  }

  /// Makes the clients give up early while a node is absent. That does not suit clients that would
  /// lose their locks or positions, nor a user's workload.
  asio::awaitable<void> BeforeClients() override {
    if (workload_.file || DataTypeNamed(workload_.interface).clients_keep_state) co_return;
    const auto hurry = [this](Op op) {
      if (op.timeout == 0 && op.patience == 0) op.patience = stage_.patience;
      if (stage_.patience > 0 && has_free_transactions_) ReduceToOneWrite(&op);
      return op;
    };
    if (workload_.generator) workload_.generator = gen::Map(hurry, workload_.generator);
  }
  void Take(const Event& event, RunPhase) override {
    if (event.process == kNemesis || !stage_.listener) return;
    if (stage_.patience == 0) absent_keys_.clear();
    if (stage_.patience > 0 && event.type == EventType::kInfo && IsOneStep(event))
      absent_keys_.insert(event.value[0][1]);
    stage_.listener(event);
  }
  std::vector<std::string> Warnings() const override { return equipment_.lacking; }

 private:
  static bool IsOneStep(const Event& event) {
    return event.f == "txn" && event.value.size() == 1 && event.value[0].size() > 1;
  }

  /// Nearly every long transaction would wait for the absent shard.
  void ReduceToOneWrite(Op* op) const {
    if (op->f != "txn" || op->value.empty()) return;
    const auto rank = [this](const Json& step) {
      return std::pair(absent_keys_.contains(step[1]), step[0] == "r");
    };
    op->value = Json::array({*std::ranges::min_element(op->value, {}, rank)});
  }

  Workload& workload_;
  const StormEquipment& equipment_;
  /// Whether a transaction's steps may be changed without misleading the checker.
  bool has_free_transactions_ = false;
  StrikeStage stage_;
  std::set<Json> absent_keys_;  // whose writes have timed out during this absence
};

}  // namespace

void SetUpStrikeStorm(const LiveRun& run) {
  if (!run.plan.HasFault(kStrikesRequests)) return;
  run.setup.parts.push_back(std::make_shared<StrikeStormPart>(run));
}

}  // namespace cleave
