// The agent's half of a RemoteNode, and of the network between such nodes.
#pragma once

#include <memory>

#include "harness/cluster/remote/agent/agent.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Adds a method for each function of the node, and pushes its logs and the ends of its programs.
void ServeNode(Agent& agent, std::shared_ptr<Node> node);

/// Says that "network" or "packet sockets" is lacking if links cannot be cut or disturbed here.
void ServeNetwork(Agent& agent);

}  // namespace cleave
