// The steps of a rehearsal. Each gets a store whose nodes are ready, and adds its findings.
#pragma once

#include <chrono>

#include "harness/controller/doctor/rehearsal.h"
#include "targets/common/user/running.h"

namespace cleave {

struct RehearsedStore {
  const Plan& plan;
  Cluster& cluster;
  DescribedStore& store;
  std::vector<Node*> serving;  // the nodes that have clients
  Rehearsal& result;
};

/// Sends each function of the clients to each node, and compares the reads with the writes.
/// After the restart, it only looks whether the nodes still share their writes.
asio::awaitable<void> RehearseClients(const RehearsedStore& stage);

/// Asks each node for the leader, the facts and the dump, and sends the harmless actions.
asio::awaitable<void> RehearseProbes(const RehearsedStore& stage);

}  // namespace cleave
