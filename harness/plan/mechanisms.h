// Which faults this machine can inject. Most need only what every run needs; a row of the registry
// names what others need beyond that: see FaultInfo::needs.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/cluster/local_cluster.h"
#include "harness/run/fault.h"

namespace cleave {

/// The options of a cluster on which these faults are possible. The faults may have shapes.
LocalClusterOptions ClusterFor(const std::vector<const FaultInfo*>& faults, int nodes,
                               const std::filesystem::path& run_directory);

/// Why this machine cannot inject the fault: "clocks of nodes: WHY\n  to enable: HOW"; "" if it
/// can. Runs and searches both ask here, with the row of the selector. Tries each mechanism once.
/// The first call must come before any thread starts, and outside of private namespaces.
std::string WhyImpossible(const FaultInfo& fault);
/// The same for one mechanism. No machine lacks "".
std::string WhyMachineLacks(const std::string& mechanism);

}  // namespace cleave
