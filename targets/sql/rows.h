// The data type "rows" on SQL databases: transactions that write an order and its payment, and
// reads of whole tables at one moment. See workloads/types/rows.h.
#pragma once

#include <span>

#include "harness/run/client.h"
#include "targets/sql/connection.h"

namespace cleave {

inline constexpr const char* kExistingTables =
    "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables "
    "WHERE table_schema IN ('shop', 'bank')";

/// The statements that differ between databases.
struct SqlRowStatements {
  /// Create the schemas and tables of kRowsTables that do not exist yet.
  std::span<const char* const> create;
  /// Inserts the products $1 … $2 that are missing, with descriptions of $3 bytes.
  const char* add_products;
  /// What follows "INSERT INTO <table>" to give the id $1 the version $2, whether or not it exists.
  const char* replace;
  /// For each of kSchemaChanges the statement. It succeeds also if it was done before.
  std::span<const char* const> alter;
  /// Begin a transaction that only reads, and sees all tables at one moment.
  std::span<const char* const> begin_snapshot;
};

/// Creates the tables that do not exist yet, and all products. May be repeated after a failure.
/// Throws StoreError.
asio::awaitable<void> MakeSqlRows(SqlConnection& connection, const SqlRowStatements& statements);

/// Begins a transaction and runs an operation in it. The caller commits. Returns the tables that
/// were read, and null for a write. Throws StoreError.
asio::awaitable<Json> RunOnSqlRows(SqlConnection& connection, const SqlRowStatements& statements,
                                   const Invocation& invocation);

}  // namespace cleave
