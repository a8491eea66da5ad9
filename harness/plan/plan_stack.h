// The options of a test of an application: its roles, and the effects in its logs.
#pragma once

#include "harness/plan/plan.h"
#include "harness/record/request/test_request.h"

namespace cleave {

/// A run of a stack lasts until each role has had its turn, unless the request gives it a length.
void ChooseForStack(const TestRequest& request, const TargetInfo& target, TestOptions* options);

/// Refuses what a stack or its effects cannot do, and applies the file's "max_lag".
void PlanStack(Plan* plan);

/// Whether the workload's check knows the operations that "effects" gives.
bool RecordsEffects(const Plan& plan);

}  // namespace cleave
