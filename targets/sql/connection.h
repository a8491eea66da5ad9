// What the clients of all SQL databases need of a connection.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/run/client.h"

namespace cleave {

struct SqlResult {
  std::vector<std::vector<std::optional<std::string>>> rows;  // as text; nullopt is NULL
  std::string tag;  // such as "COMMIT" or "INSERT 0 1"; of MariaDB, "OK 1" for one changed row
};

/// A connection that lives until its first fatal error: nothing is repeated, and it never
/// reconnects. It runs one statement at a time. Cancelling the awaiting coroutine throws
/// boost::system::system_error with operation_aborted. The connection must then be destroyed, which
/// does not block.
class SqlConnection {
 public:
  SqlConnection() = default;
  virtual ~SqlConnection() = default;
  SqlConnection(const SqlConnection&) = delete;
  SqlConnection& operator=(const SqlConnection&) = delete;

  /// Runs one statement with its parameters $1, $2, … as text. Throws StoreError. That is definite
  /// if a COMMIT, or a statement that is a transaction of its own, certainly had no effect when it
  /// ended with this error. See the databases' errors.h.
  virtual asio::awaitable<SqlResult> Run(std::string sql,
                                         std::vector<std::string> parameters = {}) = 0;
  /// Whether the connection can carry a statement: the server did not close it, no unread bytes are
  /// left, and no transaction is open.
  virtual bool Idle() const = 0;
  /// Whether a transaction is open, as far as the server has said.
  virtual bool InTransaction() const = 0;
  /// False after the connection was lost.
  virtual bool Alive() const = 0;
};

}  // namespace cleave
