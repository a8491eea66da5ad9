// The node of a store that was running before the agent came, and must run when it has gone.
#pragma once

#include "harness/cluster/remote/agent/agent.h"

namespace cleave {

/// Serves the store that the session's "running" describes, and says which process faults are
/// impossible.
void ServeAdoptedNode(Agent& agent);

}  // namespace cleave
