// Gives the audit at the end of a run the target's commands.
#include "harness/controller/parts/parts.h"
#include "harness/controller/phases/audit/audit.h"
#include "harness/controller/phases/audit/stack_audit.h"
#include "harness/plan/plan_audit.h"
#include "nemesis/registry.h"
#include "targets/described/audit/audit_file.h"
#include "targets/releases/releases.h"
#include "workloads/own/workload_file.h"

namespace cleave {

void SetUpAudit(const LiveRun& run) {
  const Plan& plan = run.plan;
  if (plan.options.no_audit || !CheckAuditFits(plan)) return;
  TargetOptions options;
  options.flags = WithReleaseFolder(*plan.target, plan.options.target_flags);
  options.interface = plan.workload.interface;
  options.time_limit = plan.options.ops > 0 ? 0 : plan.options.time_limit;
  const bool only_check = plan.workload.file && plan.workload.file->HasRequests();
  // A single node can only be compared with itself, so even a short run of api needs those steps.
  if (plan.options.audit || (only_check && plan.options.nodes == 1)) options.time_limit = INT64_MAX;
  if (!plan.target->stack.empty()) {
    const auto of_store = [options](const TestSetup& store, const StackRole& role) mutable {
      options.flags = WithReleaseFolder(*role.store, role.flags);
      options.interface = role.store->offers.front().interface;
      return AuditPlanOf(*role.store, options, store.target, store.cluster);
    };
    const auto audit = std::make_shared<StackAudit>(run.setup, plan.target->stack, of_store);
    run.setup.parts.push_back(audit);
    return;
  }
  AuditPlan audit = AuditPlanOf(*plan.target, options, run.setup.target, run.setup.cluster);
  audit.reads_may_lag = !run.setup.fresh_reads;
  audit.only_check = only_check;
  audit.reads_replicas = !audit.dump && !audit.reads_may_lag && plan.workload.repeatable_reads;
  if (audit.reads_replicas) audit.handover = HandoverOfRun(plan.options, plan.target->avoid);
  run.setup.parts.push_back(std::make_shared<Audit>(std::move(audit), run.setup, Faults()));
}

}  // namespace cleave
