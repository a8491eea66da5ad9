// Plans a workload that is a user's commands. They are options of the test, so that suites,
// searches and replays carry them like any other.
#pragma once

#include "harness/record/request/test_options.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// nullptr unless the word is kCommandsWorkload, or names commands in the target file's
/// "workloads".
std::shared_ptr<const WorkloadFile> FindCommands(const TargetInfo& target, const std::string& word);

/// Throws UsageError if the options do not fit together. With commands, it chooses the folder and
/// the settings that an unchanged test expects.
void FitOptionsToCommands(const TargetInfo& target, TestOptions* options);
/// Fills in the commands of a listed workload, and gives each node with clients one thread.
void TakeCommands(const TargetInfo& target, TestOptions* options);

/// For the question before a run on a running store or on other machines.
std::vector<std::string> ActionsOfCommands(const TestOptions& options);

}  // namespace cleave
