// Finds the containers that live in a namespace of a store's container, as with Compose's
// `network_mode: service:db`. A restart gives the store new namespaces, and leaves them behind.
// https://github.com/docker/compose/issues/10263
#pragma once

#include "harness/cluster/remote/look/fault_risk.h"

namespace cleave {

/// One for each machine that is a container. It asks for all containers, of any project.
std::vector<FaultRisk> RisksOfSharedNamespaces(const ClusterFile& file);

}  // namespace cleave
