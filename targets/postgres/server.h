// Starts a server on a node: on the data that is there, or on a copy of another server's data.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/run/cluster.h"
#include "targets/postgres/installation.h"

namespace cleave {

/// The settings that all servers of a run share.
struct PostgresSetup {
  std::map<std::string, PostgresInstallation> installations;  // by node
  /// A commit is acknowledged only when the other server also has it on disk.
  bool synchronous = false;
  /// Every other client holds this many advisory locks.
  int64_t advisory_locks = 0;
  /// The log tells everything that a migration can need.
  bool migrates = false;
  /// NAME=VALUE, from --set.
  std::vector<std::string> tuning = {};
};

/// The path of the node's PostgreSQL data directory.
std::filesystem::path PostgresData(const Node& node);
/// Whether the node's data belongs to a standby. A promotion changes that.
asio::awaitable<bool> HasStandbyData(Node& node);
/// PostgreSQL refuses to start if a crash left its lock file without a process id. This removes
/// such a file, as Debian's pg_ctlcluster does.
asio::awaitable<void> RemoveUnfinishedLock(Node& node);
/// Makes the data a standby's. The server must not run.
asio::awaitable<void> MakeStandbyData(Node& node);

/// A pg_hba.conf that trusts these addresses. Without any, the network is private, and it trusts
/// everyone.
std::string PostgresAccessRules(const std::set<std::string>& admitted);

/// How to connect to the server on `node`. The connection fails when that machine is silent for 2
/// s.
std::string ConnectionString(const Node& node);

/// The server on its existing data. `other` is the node of the other server, or nullptr when there
/// is only one server.
Program PostgresProgram(const PostgresSetup& setup, const Node& node, const Node* other);
/// Deletes the data, copies the other server's data, and then follows that server. The copy is
/// repeated until it succeeds.
Program FollowAnewProgram(const PostgresSetup& setup, const Node& node, const Node& other);

}  // namespace cleave
