// The steps of a rehearsal. Each gets a store whose nodes are ready, and adds its findings.
#pragma once

#include <map>

#include "harness/controller/doctor/rehearsal.h"
#include "harness/run/nodes/server_logs.h"
#include "targets/common/user/running.h"

namespace cleave {

struct RehearsedStore {
  const Plan& plan;
  Cluster& cluster;
  DescribedStore& store;
  std::vector<Node*> serving;  // the nodes that have clients
  Rehearsal& result;
  std::map<std::string, ServerLogs>& logs;  // by node
};

/// Comes before all others, and makes the nodes ready. Throws if one does not get ready.
asio::awaitable<void> RehearseStart(const RehearsedStore& stage);

/// Sends each function of the clients to each node, and compares the reads with the writes.
/// After the restart, it only looks whether the nodes still share their writes.
asio::awaitable<void> RehearseClients(const RehearsedStore& stage);

/// Asks each node for the leader and the dump, and sends the harmless actions.
asio::awaitable<void> RehearseProbes(const RehearsedStore& stage);

asio::awaitable<void> RehearseFacts(const RehearsedStore& stage);

}  // namespace cleave
