// Undoes what killed agents and guards have left on the machines of a cluster file.
#pragma once

#include <ostream>

#include "harness/cluster/remote/cluster_file.h"

namespace cleave {

/// Prints a line for each machine. One that is out of reach does not keep the others from being
/// healed. Returns whether all are.
bool HealMachines(const ClusterFile& file, std::ostream& out);

}  // namespace cleave
