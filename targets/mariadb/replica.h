// Whether a MariaDB or MySQL that takes writes replicates from another server. A transaction that
// only a replica has can stop its replication, and spoils a failover.
#pragma once

#include <string>
#include <vector>

#include "harness/base/safety_answer.h"
#include "targets/connect/findings.h"
#include "targets/sql/connection.h"

namespace cleave {

/// Yes only if the server is seen to apply another server's changes now.
asio::awaitable<SafetyAnswer> AppliesReplication(SqlConnection& connection);

/// What MySQL's gtid_executed shows. `own` has the UUIDs under which the server itself writes.
SafetyAnswer IsReplicaByGtids(const std::string& executed, const std::vector<std::string>& own);

/// Throws StoreRefused for a replica. It also weighs GTIDs, so it is only for the look before a
/// run: a replica that has just been promoted has no GTID of its own either.
asio::awaitable<void> RefuseWritableReplica(SqlConnection& connection, StoreFindings* findings);

}  // namespace cleave
