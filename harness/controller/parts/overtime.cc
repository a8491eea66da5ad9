// Decides whether a run may go on beyond its time limit, and with which faults: see
// nemesis/overtime/overtime.h.
#include "nemesis/overtime/overtime.h"

#include <algorithm>

#include "harness/controller/parts/parts.h"
#include "harness/controller/parts/work_watch.h"
#include "harness/history/faults/requested_fault.h"
#include "harness/plan/repeat_command.h"
#include "nemesis/actions/action.h"
#include "nemesis/package.h"
#include "nemesis/points/point_fault.h"
#include "nemesis/registry.h"
#include "nemesis/sequences/sequences.h"

namespace cleave {
namespace {

/// The user of a running store has agreed to a time and a load. A number of operations and the
/// steps of a migration are exact.
bool MustEndOnTime(const Plan& plan) {
  const TestOptions& options = plan.options;
  return options.running || options.ops > 0 || options.failovers > 0 || !plan.target->steps.empty();
}

std::vector<Json> ShapesInOvertime(const Plan& plan, const std::string& fault) {
  const TestOptions& options = plan.options;
  const TargetInfo& target = *plan.target;
  std::vector<Json> shapes = ShapesOfStarts(fault, options.nemesis, options.nodes,
                                            RolesOfNodes(target.roles, options.nodes),
                                            target.actions, plan.way_back.minority_shapes);
  // For random faults, the plan has left these out already.
  std::erase_if(shapes, [&](const Json& shape) {
    return !options.sequences.empty() && shape.contains("shape") &&
           std::ranges::contains(options.nemesis, fault) &&
           IsAvoided(AvoidedOnAnyNode(target), fault, shape["shape"].get<std::string>());
  });
  constexpr int kUndoSoon = 200;
  const StoreAction* action = FindAction(target.actions, fault);
  if (action == nullptr || !action->undo) return shapes;
  for (Json& shape : shapes) shape[kUndoAfterMs] = kUndoSoon;
  return shapes;
}

}  // namespace

void SetUpOvertime(const LiveRun& run) {
  const Plan& plan = run.plan;
  Nemesis& nemesis = run.nemesis;
  if (MustEndOnTime(plan)) return;
  if (!plan.options.schedule.empty()) {
    const auto rest_of_schedule = [&run](int64_t now) {
      return AfterWork(run, ReplayOvertime(&run.cues, now));
    };
    run.setup.parts.push_back(PartOf({.at_time_limit = rest_of_schedule}));
    return;
  }
  if (WrappedFaults(run.setup) == nullptr) return;
  const TestOptions& options = plan.options;
  OvertimeStage stage;
  const std::vector<std::string> named = FaultsByName(options);
  for (const std::string& word : FaultsToProve(options.nemesis, options.nemesis.size())) {
    auto& faults = std::ranges::contains(named, word) ? stage.named : stage.package;
    faults.push_back(RequestedFault(word).fault);
  }
  stage.rest = std::clamp(options.nemesis_interval / 2, kSecond / 4, 2 * kSecond);
  stage.patience = std::clamp(options.recovery_time, 3 * kSecond, 30 * kSecond);
  stage.final_reads = run.setup.workload.final_generator != nullptr;
  stage.shapes = [&plan, &network = run.setup.cluster.network()](const std::string& fault) {
    const auto is_used = [](const auto& link) { return link.second.passed > 0; };
    const bool useless = fault == "partition" && !plan.target->stack.empty() &&
                         std::ranges::none_of(network.Traffic(), is_used);
    return useless ? std::vector<Json>() : ShapesInOvertime(plan, fault);
  };
  stage.busy = [&nemesis, &plan](const std::string& fault) -> std::optional<bool> {
    // A fault in the background has no end to wait for. It gets overtime only if it is alone.
    const bool alone = plan.faults.size() == 1;
    if (alone && plan.HasFault(kInBackground)) return std::nullopt;
    if (StrikesAtPoints(*FindFault(fault))) return nemesis.points().busy.contains(fault);
    if (IsAction(*FindFault(fault))) return nemesis.context().actions->Of(fault).busy;
    return std::nullopt;
  };
  stage.heal = [&nemesis] { return nemesis.HealOps(); };
  stage.all_running = [&cluster = run.setup.cluster] {
    return std::ranges::all_of(cluster.nodes(), [](const auto& node) { return node->Running(); });
  };
  const auto overtime = std::make_shared<Overtime>(std::move(stage));
  run.setup.parts.push_back(
      PartOf({.take = [overtime](const Event& event) { overtime->Take(event); },
              .at_time_limit =
                  [&run, overtime](int64_t now) { return AfterWork(run, overtime->Begin(now)); },
              .note = [overtime] { return overtime->Words(); }}));
}

}  // namespace cleave
