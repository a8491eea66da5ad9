// How mariadbd runs on a node: its programs, data and settings. A single server and a Galera
// cluster share this.
#pragma once

#include <filesystem>
#include <map>
#include <string>

#include "harness/run/target.h"
#include "targets/mariadb/connection.h"

namespace cleave {

struct MariadbPrograms {
  std::filesystem::path server;   // mariadbd
  std::filesystem::path install;  // mariadb-install-db
  std::string version;            // "10.11.19-MariaDB-0+deb12u1"
  std::string folder;             // of --bin, or ""
};

/// Throws std::runtime_error with the command that installs `target`.
MariadbPrograms FindMariadb(const std::string& target, const std::string& folder);

std::filesystem::path MariadbDataDirectory(const Node& node);

/// Creates the node's data directory if it does not exist yet, with the system tables and with the
/// user and database kMariadbUser. Throws std::runtime_error.
asio::awaitable<void> MakeMariadbData(Node& node, MariadbPrograms programs);

/// mariadbd on the node's data, address and kMariadbPort, to which more arguments may be added.
Program MariadbProgram(const Node& node, const MariadbPrograms& programs);

/// Makes the binary log tell everything that happens, so that a migration can replay it.
void KeepBinaryLog(const Node& node, Program* program);

/// How programs on other nodes reach the server: see Target::Access.
std::map<std::string, std::string> MariadbAccess(const Node& node);

/// The node's server as clients of these options use it.
MariadbServer MariadbServerOf(const Node& node, const TargetOptions& options);

}  // namespace cleave
