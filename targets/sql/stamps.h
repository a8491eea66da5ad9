// The data types "monotonic" and "ids" in SQL. Both insert rows into the table "stamps", whose
// primary key the database chooses. That key serves as the row's timestamp: unlike the wall clock,
// it may never go back.
#pragma once

#include "targets/sql/connection.h"

namespace cleave {

struct SqlStampStatements {
  const char* create = nullptr;
  /// Selects the key of the session's last insert. nullptr: the insert has RETURNING.
  const char* last_stamp = nullptr;
};

bool UsesSqlStamps(const std::string& interface);

/// Runs an operation in the open transaction, and returns its result.
asio::awaitable<Json> RunOnSqlStamps(SqlConnection& connection, const SqlStampStatements& sql,
                                     const Invocation& invocation);

}  // namespace cleave
