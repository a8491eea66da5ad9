// What --failovers, --max-rto and --max-rpo change in a run.
#pragma once

#include "harness/history/store_shape.h"
#include "harness/plan/plan.h"
#include "harness/record/request/test_request.h"

namespace cleave {

/// Chooses the faults, the workload, its rate, the time limit and the store's timers, unless the
/// request has them. Throws UsageError for options that do not go with --failovers.
void ChooseForFailovers(const TestRequest& request, const TargetInfo& target, TestOptions* options);

/// A step of MakePlan. Throws UsageError if the workload cannot show what --max-rpo asks.
void RequireCountableLoss(const Plan& plan);

/// Makes the schedule of --failovers from the faults that have turned out to be possible.
void ScheduleFailovers(Plan* plan);
/// The same schedule for a store that has named its leaders. Only they show which role is the
/// store. It has no fault that the plan's schedule lacks.
Schedule FailoversAround(const Plan& plan, const NodeSet& leaders);
/// For the confirmation. It stays true if some of the faults are left out later.
std::string FailoverAction(const Plan& plan);

}  // namespace cleave
