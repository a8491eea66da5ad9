// Finds an installation of PostgreSQL: the folder of its programs, and its version.
#pragma once

#include <filesystem>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

struct PostgresInstallation {
  std::filesystem::path programs;  // the folder of postgres, initdb, …
  std::string version;             // "15.20"
  int major = 0;                   // 15
  bool has_basebackup = false;
  bool has_syncfs = false;  // recovery_init_sync_method=syncfs: from 14, and not in every build
};

/// Returns the installation whose programs are in `folder`, or Debian's newest when `folder` is "".
/// Runs `postgres --version` on `node`, which runs no other program. Throws std::runtime_error with
/// a message that says what is missing, or why the program does not run.
asio::awaitable<PostgresInstallation> FindPostgres(Node& node, std::string folder);

/// Throws std::runtime_error if the installation cannot run a primary and its standby with the
/// settings of server.h.
void RequireReplication(const PostgresInstallation& installation);

}  // namespace cleave
