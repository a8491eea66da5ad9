// The files in which a Galera node remembers its cluster: the node's position in the cluster's
// order of transactions, and the members of its last cluster.
#pragma once

#include <filesystem>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

/// Writes these files into a data directory that was never in a cluster. Afterwards it looks like
/// the directory of member `index` (from 0) of a cluster with `members` nodes, all of which were
/// killed before their first transaction. When all of them start, they form the cluster again. So
/// no node needs to bootstrap it, and no data is copied between nodes.
/// Files: https://galeracluster.com/library/documentation/restarting-cluster.html
asio::awaitable<void> WriteGaleraState(Node& node, std::filesystem::path data, int index,
                                       int members);

/// The position before the first transaction of that cluster: "UUID:0".
std::string FirstGaleraPosition();

/// Says that this node has the newest data, so that it may begin the cluster again.
asio::awaitable<void> AllowGaleraBootstrap(Node& node, std::filesystem::path data);

/// Deletes tc.log if the server had closed it. A server that stops spoils the file's first byte and
/// deletes it. A power loss can bring the file back, and then the server refuses to start until a
/// person deletes it again.
asio::awaitable<void> RemoveClosedCoordinatorLog(Node& node, std::filesystem::path data);

/// The last position in a log of `mariadbd --wsrep-recover`. Throws std::runtime_error when the log
/// has none.
std::string RecoveredGaleraPosition(const std::string& log);

}  // namespace cleave
