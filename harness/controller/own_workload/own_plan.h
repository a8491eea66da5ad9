// Fits a user's workload to a target, and puts it into a run.
#pragma once

#include "harness/controller/plan/plan.h"
#include "harness/run/test.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// The file that --workload names, directly or through the target's description; nullptr for any
/// other word. Throws like LoadWorkloadFile.
std::shared_ptr<const WorkloadFile> FindOwnWorkload(const TargetInfo& target,
                                                    const std::string& word);

/// The names of the workloads that the target's description lists.
std::vector<std::string> ListedWorkloads(const TargetInfo& target);

/// Its data type and its checkers. It has no generators before SetUpOwnWorkload.
Workload OutlineOfOwnWorkload(const WorkloadFile& file, const TargetInfo& target);
/// The file's check comes first. The others are those of every run.
std::vector<std::string> CheckersOfOwnWorkload(const WorkloadFile& file);

/// Throws UsageError if the plan's file cannot run with its target and options.
void RequireOwnWorkload(const Plan& plan);

/// Stores the file in the run, and starts it. Call it after others have set `observe`.
void SetUpOwnWorkload(const Plan& plan, TestSetup* setup);

}  // namespace cleave
