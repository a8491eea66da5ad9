// The workload api: a file of requests, which runs like a user's workload, or beside another one.
#pragma once

#include "harness/run/test.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// For --workload and --beside: the file that the target brings.
inline constexpr char kApiWorkload[] = "api";

/// `word` is kApiWorkload or a path. Throws UsageError if there is no such file of requests, and
/// like LoadWorkloadFile.
std::shared_ptr<const WorkloadFile> RequireRequestsFile(
    const TargetInfo& target, const std::string& word,
    const std::map<std::string, std::string>& settings = {});

/// The clients that a search gives the target's requests: one for each node, in whole teams, and at
/// least two. Each is a process, whose start costs as much as several hundred requests.
int ClientsOfRequests(const TargetInfo& target, int nodes);

/// Applies --beside, --requests and --skip-requests to any workload. Throws UsageError if they do
/// not fit it, or if random requests would reach a store that Cleave has not started.
void PlanRequests(const std::shared_ptr<const TargetInfo>& target, const TestOptions& options,
                  Workload* workload);

}  // namespace cleave
