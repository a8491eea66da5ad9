// The agent's half of a RemoteNode.
#pragma once

#include <memory>

#include "harness/remote/agent/agent.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Adds a method for each function of the node, and pushes its logs and the ends of its programs.
void ServeNode(Agent& agent, std::shared_ptr<Node> node);

}  // namespace cleave
