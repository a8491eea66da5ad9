// The SQL of the workload `sql`. A history holds only the statements' meaning. The client and the
// evidence both get their text from here, so the evidence shows what was sent.
#pragma once

#include <string>
#include <vector>

#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// "sql_7". The names of its helpers, such as "sql_7_groups", begin with it.
std::string TableName(int table);

struct SqlText {
  Dialect dialect;
  Features features;
  std::string name;  // of the table

  /// Makes the table with its first rows.
  std::vector<std::string> Create(const SqlTable& table) const;
  std::string Drop() const;
  /// `isolation` may be empty.
  std::vector<std::string> Begin(const std::string& isolation) const;
  /// The result of the last one is the statement's. The client sends kAfterCaught if a kCatch of
  /// PostgreSQL has failed.
  std::vector<std::string> Of(const Statement& statement, int tag) const;
  /// Selects all rows of the table, or with "_gone" those that MySQL's trigger has saved.
  std::string Dump(const std::string& suffix = "") const;

  static constexpr const char* kAfterCaught = "ROLLBACK TO SAVEPOINT caught";

 private:
  bool Postgres() const { return dialect == Dialect::kPostgres; }
  bool Has(Features some) const { return (features & some) != 0; }
  std::string Columns() const;
  std::string IndexOfPostgres() const;
  std::string Where(const Predicate& where) const;
  std::string Alter(int change, int tag) const;
};

}  // namespace cleave::predicates
