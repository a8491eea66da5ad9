// The operations `create` and `dump` of the workload `sql`. All of these throw StoreError.
#pragma once

#include <string>
#include <vector>

#include "targets/sql/connection.h"
#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// Whether the server does not know or permit the statement. Other errors may pass with time.
bool IsLack(const StoreError& error);
/// The level of the session's transactions, in small letters with blanks; "" if it is unknown.
asio::awaitable<std::string> IsolationInForce(SqlConnection& connection, Dialect dialect);

/// Returns the result of the last one.
asio::awaitable<SqlResult> RunEach(SqlConnection& connection, std::vector<std::string> statements);
/// [[id, grp, val, "log"]…].
Json RowsJson(const SqlResult& result);

/// Makes the table without the features that the server lacks, and tries each kind of statement.
/// Returns the answer. `drop` is the number of an earlier table, or 0.
asio::awaitable<Json> CreateTable(SqlConnection& connection, SqlTable table, int drop);

/// Reads all rows in one snapshot, and leaves that transaction open. A table that is gone has none.
asio::awaitable<Json> DumpTable(SqlConnection& connection, SqlTable table);

}  // namespace cleave::predicates
