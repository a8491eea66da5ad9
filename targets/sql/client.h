// The client of every SQL database. A database brings a table of its statements, and connects.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "harness/run/target.h"
#include "targets/sql/connection.h"
#include "targets/sql/rows.h"
#include "targets/sql/stamps.h"

namespace cleave {

/// A database's statements. $1 is a key, and $2 a value as JSON text. The table "kv" has one value
/// for each key. The table "elements" has one row for each element of a set, so that adds do not
/// contend.
struct SqlStatements {
  const char* create_kv;
  const char* create_elements;

  const char* begin;
  const char* begin_to_read;  // a transaction that writes nothing

  // These return at most one row. Its first column is JSON text or NULL. They, read_elements and
  // the swaps end with their list of columns, if the database has a `confirmation`.
  const char* read;
  const char* read_list;  // a list that `append` made
  /// Returns elements as JSON text, in any number of rows. One row may have several, with commas.
  const char* read_elements;

  // These may each be a transaction of their own.
  const char* write;
  const char* append;
  const char* add_number;
  const char* add_element;

  /// Replaces the value $2 by $3. Returns the value when the statement began, and "t" if it was
  /// replaced. Both are needed, because another transaction may write in between. nullptr: the
  /// client reads, compares and writes in a transaction.
  const char* swap = nullptr;
  /// The same for a key without a value, which gets the value $2.
  const char* swap_absent = nullptr;

  const SqlRowStatements& rows;
  /// Deletes the key. Like `read`, it must end with a list of columns if there is a `confirmation`.
  const char* remove = "DELETE FROM kv WHERE k = $1";
  SqlStampStatements stamps = {};
  bool postgres = false;  // the dialect of the workload `sql`; otherwise MySQL's
  /// Whether a cas without `swap` locks the row that it compares. It is then atomic at any level.
  bool lock_to_swap = false;
};

struct SqlDatabase {
  const SqlStatements& statements;  // must outlive the client
  /// Gets the last operation's connection, or nullptr if that was lost. Replaces it if it does not
  /// lead to the right server. Throws StoreError, and then no statement of an operation was sent.
  std::function<asio::awaitable<void>(std::unique_ptr<SqlConnection>&)> connect;
  /// An expression that makes the commit of a transaction wait until other servers have everything
  /// that the transaction can have seen. "": reads succeed without it.
  std::string confirmation = "";
};

/// OffersWithDeletesAndIds, "monotonic" and "rows".
std::vector<Offer> SqlOffers();

/// A target's flag --isolation.
TargetFlag IsolationFlag();
/// The value of that flag in SQL's words, such as "repeatable read". Without the flag, transactions
/// are serializable. Those of "rows" then have the level `usual`, which the database uses by
/// default, because a migration has to cope with what applications do.
std::string IsolationOf(const TargetOptions& options, const std::string& usual);

/// Creates the tables that do not exist yet and that clients of this data type need. Throws
/// StoreError.
asio::awaitable<void> MakeSqlTables(SqlConnection& connection, const SqlStatements& statements,
                                    std::string interface);

/// Makes a client for the data type `interface`. It connects with its first operation, and again
/// with the next operation after a connection was lost. It throws std::invalid_argument for an
/// operation that is not in SqlOffers.
std::unique_ptr<Client> MakeSqlClient(const std::string& interface, SqlDatabase database);

}  // namespace cleave
