// Keeps the clients' statements away from the tables of a user's database. Names are written out in
// each statement, and no setting of the session is relied on: a pooler may change the session.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/sql/connection.h"

namespace cleave {

struct SqlScope {
  std::string name;         // every table and index begins with it
  bool own_schema = false;  // they are in a schema of the same name
  std::string schema = {};  // otherwise their schema, quoted; "": that of the session

  /// The name that the table "kv" or "shop.orders" has in this scope.
  std::string Table(std::string table) const;
  /// All tables that a run may create.
  std::vector<std::string> Tables() const;
  /// The same with commas.
  std::string AllTables() const;
  /// The statement with this scope's names. "" if it would only create a schema. Throws
  /// std::logic_error if it would change something outside of the scope.
  std::string Rewrite(const std::string& sql) const;
};

/// A name in quotes, e.g. `my``schema`.
std::string QuotedSqlName(const std::string& name, char quote);

/// Rewrites every statement. It gives up the connection when its server has become read-only.
std::unique_ptr<SqlConnection> InSqlScope(SqlScope scope, std::unique_ptr<SqlConnection> inner);

}  // namespace cleave
