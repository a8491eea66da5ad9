// How the server runs on a node: its programs, data and settings. MariaDB, Galera and Oracle's
// MySQL share this.
#pragma once

#include <filesystem>
#include <map>
#include <set>
#include <string>

#include "harness/run/target.h"
#include "targets/common/tuning/tuning.h"
#include "targets/mariadb/connection.h"

namespace cleave {

struct MariadbPrograms {
  bool mysql = false;              // Oracle's
  std::filesystem::path server;    // mariadbd or mysqld
  std::filesystem::path install;   // mariadb-install-db
  std::filesystem::path base;      // the prefix of a build that may have been moved, or empty
  std::string version;             // "10.11.19-MariaDB-0+deb12u1"
  std::string folder;              // of --bin, or ""
  std::set<std::string> admitted;  // see AdmittedAddresses
};

class MariadbOnNodes {
 public:
  /// `target` is "mariadb", "galera" or "mysql". Throws std::runtime_error with the command that
  /// installs it.
  asio::awaitable<void> Find(Cluster& cluster, std::string target, std::string folder);
  const MariadbPrograms& On(const Node& node) const { return programs_.at(node.name()); }
  const std::string& version() const { return version_; }

 private:
  std::map<std::string, MariadbPrograms> programs_;  // by node
  std::string version_;
};

std::filesystem::path MariadbDataDirectory(const Node& node);

/// Creates the node's data directory if it does not exist yet, with the system tables and with the
/// user and database kMariadbUser. Throws std::runtime_error.
asio::awaitable<void> MakeMariadbData(Node& node, MariadbPrograms programs);

/// The server on the node's data, address and kMariadbPort, to which more arguments may be added.
Program MariadbProgram(const Node& node, const MariadbPrograms& programs);

/// Makes the binary log tell everything that happens, so that a migration can replay it.
void KeepBinaryLog(const Node& node, Program* program);

/// How programs on other nodes reach the server: see Target::Access.
std::map<std::string, std::string> MariadbAccess(const Node& node, const TargetOptions& options);
/// The client of a user's workload may not choose an isolation level, so the server does.
void IsolateOwnClients(const TargetOptions& options, Program* program);

/// The node's server as clients of these options use it.
MariadbServer MariadbServerOf(const Node& node, const TargetOptions& options);

/// Options of the server that make InnoDB write its pages, and so its checkpoints, all the time.
inline const std::vector<Tuning> kInnodbTuning = {
    {"innodb-max-dirty-pages-pct-lwm", "the percentage at which flushing begins", {"0.001"}}};

}  // namespace cleave
