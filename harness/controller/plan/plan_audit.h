// Decides whether a run ends with an audit, and gives it the target's commands.
#pragma once

#include "harness/controller/plan/plan.h"
#include "harness/run/test.h"

namespace cleave {

/// Throws UsageError if --audit is impossible, or if the target's audit file is wrong.
void RequireAudit(const Plan& plan);

void SetUpAudit(const Plan& plan, TestSetup* setup);

}  // namespace cleave
