// Decides whether a run ends with an audit.
#pragma once

#include "harness/controller/plan/plan.h"

namespace cleave {

/// Throws UsageError if --audit is impossible, or if the target's audit file is wrong.
void RequireAudit(const Plan& plan);

/// "" if the run can have an audit.
std::string WhyTargetHasNoAudit(const Plan& plan);

}  // namespace cleave
