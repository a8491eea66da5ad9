// Makes a Workload of a user's file, for one target.
#pragma once

#include "harness/run/test.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// The file that --workload names, directly or through the target's description; nullptr for any
/// other word. Throws like LoadWorkloadFile.
std::shared_ptr<const WorkloadFile> FindOwnWorkload(
    const TargetInfo& target, const std::string& word,
    const std::map<std::string, std::string>& given = {});

/// For each of that file's settings with a list of values, all of these as NAME=VALUE.
std::vector<std::vector<std::string>> ChoicesOfOwnWorkload(const TargetInfo& target,
                                                           const std::string& word);

/// The names of the workloads that the target's description lists.
std::vector<std::string> ListedWorkloads(const TargetInfo& target);

/// The file's check comes first. The others are those of every run.
std::vector<std::string> CheckersOfOwnWorkload(const WorkloadFile& file);

/// Throws UsageError if the file cannot run with this target and these options.
void RequireOwnWorkload(const WorkloadFile& file, const TargetInfo& target,
                        const TestOptions& options);

/// It has no generators before Workload::set_up has stored the file in the run, and started it.
Workload WorkloadOfFile(const std::shared_ptr<const WorkloadFile>& file,
                        const std::shared_ptr<const TargetInfo>& target,
                        const WorkloadOptions& options);

}  // namespace cleave
