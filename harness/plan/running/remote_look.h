// Finds out, before the question, what a run on the machines of a running store will strike: which
// process, and which machine behind which URL.
#pragma once

#include <string>
#include <vector>

#include "harness/cluster/remote/cluster_file.h"
#include "harness/plan/plan.h"

namespace cleave {

/// The cluster file of the options. Of a whole Compose project it keeps the store's containers,
/// which takes a look at all. Throws if they are of several kinds.
const ClusterFile& MachinesOfStore(const TestOptions& options);

/// Sets Plan::machines, and puts the URLs of --connect into the order of the machines. Throws if
/// URLs and machines do not fit. Changes nothing on the machines: see MachineInspection.
void LookAtMachines(Plan* plan);

/// The same file with Machine::process, for a look without a target.
ClusterFile WithProcesses(ClusterFile file);

}  // namespace cleave
