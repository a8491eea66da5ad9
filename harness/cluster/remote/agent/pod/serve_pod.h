// The agent in an ephemeral container of a pod. kubernetes/pod_node.h is the other end.
#pragma once

#include "harness/cluster/remote/agent/agent.h"

namespace cleave {

/// Adds the faults of the store's container, and the tunnel for clients.
void ServePod(Agent& agent);

/// `cleave-agent stay`, the first process of the container. It stays while an agent runs or is
/// expected, and undoes what a killed agent has left. Exits with 0 only if nothing is left.
int StayInPod();
/// `cleave-agent expect` makes it wait for one more agent.
int ExpectAgentInPod();
void AgentHasComeToPod();

}  // namespace cleave
