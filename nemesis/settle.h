// Lets faults work on several nodes at once, and wait for nodes on other machines.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

/// Settles all nodes at once, and the network. Throws the first error after all have answered. The
/// nemesis calls it around each step of a fault, so a fault calls it only while it polls.
asio::awaitable<void> SettleCluster(Cluster& cluster);

/// ForEachNode for the nodes with these names.
asio::awaitable<void> ForNamedNodes(Cluster& cluster, std::vector<std::string> names,
                                    std::function<asio::awaitable<void>(Node&)> work);

/// Waits until `reached` is true of the settled cluster, or until `limit` has passed.
asio::awaitable<void> PollCluster(Cluster& cluster, std::function<bool()> reached,
                                  std::chrono::milliseconds limit);

}  // namespace cleave
