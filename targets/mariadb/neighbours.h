// What a new table can disturb in a running MariaDB or MySQL. Everything here only reads. What the
// server lacks or hides is skipped.
#pragma once

#include <optional>

#include "harness/run/target.h"
#include "targets/running/findings.h"
#include "targets/sql/connection.h"

namespace cleave {

/// Returns false if the tables belong into the session's database, because the binary log would
/// leave out a new one. Throws StoreRefused.
asio::awaitable<bool> InspectMariadb(SqlConnection& connection, const TargetOptions& options,
                                     StoreFindings* findings);

/// For a server that takes writes. Throws StoreRefused if it replicates from another one.
asio::awaitable<void> RefuseWritableReplica(SqlConnection& connection, StoreFindings* findings);

asio::awaitable<std::optional<ConnectionRoom>> MariadbConnectionsLeft(SqlConnection& connection);

}  // namespace cleave
