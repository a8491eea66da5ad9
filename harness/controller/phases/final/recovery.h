// The phase of a test in which everything is healed and every node must serve again.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/record/test_record.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/roles.h"
#include "harness/run/target.h"

namespace cleave {

struct RecoveryPhase {
  Cluster& cluster;
  Target& target;
  const std::vector<NodeRole>& roles;      // of each node; empty: clients talk to all nodes
  std::vector<std::string> unhealed = {};  // faults that may keep nodes from serving
  /// Nanoseconds until every node must be ready. 0: each is asked once, and none is judged.
  int64_t limit = 0;
  const bool* give_up = nullptr;  // ends the phase early, without a judgement
  std::function<void(const std::string&)> warn;
  /// Whether the server of this node crashes at every start, so that nobody need wait for it.
  std::function<bool(const Node&)> hopeless = [](const Node&) { return false; };
  /// Called at first, and when fewer nodes are waiting: a server may have crashed for their lack.
  std::function<void()> progress = [] {};
  /// Gets the nodes that are not ready, after each round of probes. At last it gets none.
  std::function<void(const std::vector<Node*>&)> waits = [](const std::vector<Node*>&) {};
  /// Nanoseconds for the others, once a node is hopeless. They may lack a quorum without it.
  int64_t for_others = INT64_MAX;

  /// `limit`, or `for_others` while a node with clients is hopeless.
  int64_t Limit() const;
};

/// Whether a step was due, and has not come to an end.
bool HasUnfinished(const Recovery& recovery);
bool HasClients(const RecoveryPhase& phase, const Node* node);

/// Starts servers that do not run, and waits until every node is ready. Warns of those that are not
/// when the time is up. Recovery::missing has them, with or without clients, unless the target says
/// that the store is not to blame.
asio::awaitable<Recovery> AwaitRecovery(RecoveryPhase phase);

}  // namespace cleave
