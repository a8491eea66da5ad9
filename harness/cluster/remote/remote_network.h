// The network between other machines. Each agent strikes the links that end at its machine.
#pragma once

#include "harness/cluster/remote/machines.h"
#include "harness/run/cluster.h"

namespace cleave {

/// An agent that reconnects gets the faults that are in force. `machines` must outlive the result.
std::unique_ptr<Network> MakeRemoteNetwork(Machines& machines);

}  // namespace cleave
