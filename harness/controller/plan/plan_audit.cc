// See plan_audit.h.
#include "harness/controller/plan/plan_audit.h"

#include "checkers/promise.h"
#include "checkers/transactions/consistency_models.h"
#include "harness/run/audit/audit.h"
#include "nemesis/registry.h"
#include "targets/common/audit/audit_file.h"
#include "targets/releases/releases.h"
#include "workloads/own/workload_file.h"

namespace cleave {
namespace {

/// "" if the run can have an audit.
std::string WhyTargetHasNoAudit(const Plan& plan) {
  // Other people's writes would look like differences, and the audit reads all data.
  if (plan.options.running)
    return "Cleave neither dumps nor restarts a store that it did not start";
  return plan.target->steps.empty() ? "" : "a migration compares its stores by itself";
}

}  // namespace

void RequireAudit(const Plan& plan) {
  const TestOptions& options = plan.options;
  if (!options.no_audit) RequireAuditFile(*plan.target);
  if (!options.audit) return;
  if (options.no_audit) throw UsageError("give either --audit or --no-audit");
  const std::string why = options.recovery_time == 0
                              ? "it must wait for the store, which --recovery-time 0 forbids"
                              : WhyTargetHasNoAudit(plan);
  if (!why.empty()) throw UsageError("--audit is impossible: " + why);
}

void SetUpAudit(const Plan& plan, TestSetup* setup) {
  if (plan.options.no_audit || !WhyTargetHasNoAudit(plan).empty()) return;
  TargetOptions options;
  options.flags = WithReleaseFolder(*plan.target, plan.options.target_flags);
  options.interface = plan.workload.interface;
  options.time_limit = plan.options.ops > 0 ? 0 : plan.options.time_limit;
  const bool only_check = plan.workload.file && plan.workload.file->HasRequests();
  // A single node can only be compared with itself, so even a short run of api needs those steps.
  if (plan.options.audit || (only_check && plan.options.nodes == 1)) options.time_limit = INT64_MAX;
  AuditPlan audit = AuditPlanOf(*plan.target, options, setup->target, setup->cluster);
  const std::string& level = plan.options.consistency;
  audit.reads_may_lag = FindConsistencyModel(level) == nullptr || !ForbidsStaleReads({level});
  audit.only_check = only_check;
  setup->parts.push_back(std::make_shared<Audit>(std::move(audit), *setup, Faults()));
}

}  // namespace cleave
