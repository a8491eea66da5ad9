// The clients of a run with a user's workload: the file's own, or the target's. Either way, their
// answers are recorded so that the user's check sees them as they were given.
#pragma once

#include "harness/run/test.h"
#include "workloads/own/workload_file.h"

namespace cleave {

/// The target's settings that a workload gets to know.
std::map<std::string, std::string> FlagsWithDefaults(const TargetInfo& target,
                                                     std::map<std::string, std::string> flags);

/// Adds STORE_URL and the other variables by which a user's program finds this node.
void AddStoreVariables(const Target& target, const Cluster& cluster, const Node& node,
                       const std::map<std::string, std::string>& flags,
                       std::map<std::string, std::string>* variables);

/// Adds a part whose clients replace all earlier ones. `flags` has the target's options with their
/// defaults. `own_functions`: no data type of Cleave's says what the client's errors mean.
void SetUpOwnClients(std::shared_ptr<const WorkloadFile> file,
                     std::map<std::string, std::string> flags, bool own_functions,
                     TestSetup* setup);

}  // namespace cleave
