// See plan_audit.h.
#include "harness/controller/plan/plan_audit.h"

#include "harness/base/suggest.h"
#include "targets/common/audit/audit_file.h"

namespace cleave {

std::string WhyTargetHasNoAudit(const Plan& plan) {
  // Other people's writes would look like differences, and the audit reads all data.
  if (plan.options.running)
    return "Cleave neither dumps nor restarts a store that it did not start";
  return plan.target->steps.empty() ? "" : "a migration compares its stores by itself";
}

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

}  // namespace cleave
