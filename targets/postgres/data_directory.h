// Makes a node's data directory with initdb.
#pragma once

#include <filesystem>
#include <string>

#include "harness/run/cluster.h"
#include "targets/postgres/installation.h"

namespace cleave {

/// Makes the directory `data`, on a node that runs no program, with the installation's initdb.
/// Later calls copy the first result: see targets/common/data_directory.h.
asio::awaitable<void> MakePostgresData(Node& node, std::filesystem::path data,
                                       PostgresInstallation installation);

}  // namespace cleave
