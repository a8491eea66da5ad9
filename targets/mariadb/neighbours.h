// What a new table can disturb in a running MariaDB or MySQL. Everything here only reads. What the
// server lacks or hides becomes an open question.
#pragma once

#include <string>

#include "harness/run/target.h"
#include "targets/connect/findings.h"
#include "targets/sql/connection.h"

namespace cleave {

/// Returns false if the tables belong into the session's database, because the binary log would
/// leave out a new one. Throws StoreRefused.
asio::awaitable<bool> InspectMariadb(SqlConnection& connection, const TargetOptions& options,
                                     StoreFindings* findings);

/// After so many interrupted logins in a row the server blocks this machine: see login_pace.h.
asio::awaitable<int64_t> InterruptedLoginLimit(SqlConnection& connection,
                                               const TargetOptions& options,
                                               StoreFindings* findings);

/// The statement that lets this account read the status of the binary log and of replication.
asio::awaitable<std::string> GrantToSeeReplication(SqlConnection& connection);

asio::awaitable<ConnectionRoom> MariadbConnectionsLeft(SqlConnection& connection);

}  // namespace cleave
