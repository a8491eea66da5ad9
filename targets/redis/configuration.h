// Writes the configuration files of a node. Each file is written once. After that it belongs to
// Redis or to the sentinel, which rewrite it when the master changes.
#pragma once

#include <filesystem>
#include <string>
#include <vector>

#include "harness/run/cluster.h"

namespace cleave {

struct RedisNodeOptions {
  std::string master;                // its address when the node starts for the first time
  std::vector<std::string> servers;  // the addresses of all nodes
  int quorum = 1;                    // how many sentinels must agree that a master is down
  int down_after = 0;                // after how many milliseconds of silence it is down
};

/// The absolute paths of the two files.
std::filesystem::path RedisConfiguration(const Node& node);
std::filesystem::path SentinelConfiguration(const Node& node);

/// Writes the files that do not exist yet. Throws std::runtime_error with the path of a file that
/// it cannot write.
asio::awaitable<void> WriteConfigurations(Node& node, const RedisNodeOptions& options);

}  // namespace cleave
