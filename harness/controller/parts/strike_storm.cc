// Shows the clients' requests to a storm of strikes.
#include "nemesis/strikes/strike_storm.h"

#include "harness/controller/parts/parts.h"
#include "harness/plan/plan_storm.h"
#include "nemesis/sequences/sequences.h"
#include "workloads/types/data_types.h"

namespace cleave {
namespace {

class StrikeStormPart : public RunPart {
 public:
  explicit StrikeStormPart(const LiveRun& run)
      : workload_(run.setup.workload), equipment_(EquipStorm(run.plan)) {
    stage_.without = equipment_.without;
    stage_.slows_disks = std::ranges::count(equipment_.faults, "power-loss") > 0 &&
                         !IsAvoided(run.plan.target->avoid, "disk-slow", "one");
    stage_.op_timeout = run.plan.options.op_timeout;
    stage_.clients = run.plan.options.concurrency;
    run.nemesis.context().strikes = &stage_;
  }

  /// A client that gives up loses its locks and its position. A user's workload has its own pace.
  asio::awaitable<void> BeforeClients() override {
    if (workload_.file || DataTypeNamed(workload_.interface).clients_keep_state) co_return;
    const auto hurry = [this](Op op) {
      if (op.timeout == 0 && op.patience == 0) op.patience = stage_.patience;
      return op;
    };
    if (workload_.generator) workload_.generator = gen::Map(hurry, workload_.generator);
  }
  void Take(const Event& event, RunPhase) override {
    if (event.process != kNemesis && stage_.listener) stage_.listener(event);
  }
  std::vector<std::string> Warnings() const override { return equipment_.lacking; }

 private:
  Workload& workload_;
  const StormEquipment equipment_;
  StrikeStage stage_;
};

}  // namespace

void SetUpStrikeStorm(const LiveRun& run) {
  if (!AnyFaultHas(run.plan.options.nemesis, kStrikesRequests)) return;
  run.setup.parts.push_back(std::make_shared<StrikeStormPart>(run));
}

}  // namespace cleave
