// Decides whether a run ends with an audit.
#pragma once

#include "harness/base/status.h"
#include "harness/plan/plan.h"
#include "harness/run/audit_plan.h"

namespace cleave {

/// Throws UsageError if --audit is impossible, or if the target's audit file is wrong.
void RequireAudit(const Plan& plan);

/// Whether the run can have an audit.
Status CheckAuditFits(const Plan& plan);

/// The gentlest fault that takes a leader away, of the kinds that the run demands the store to
/// survive. It depends on the options alone, so that the run's command repeats it.
AuditPlan::Handover HandoverOfRun(const TestOptions& options,
                                  const std::vector<std::string>& avoid);

}  // namespace cleave
