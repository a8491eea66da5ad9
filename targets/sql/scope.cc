// See scope.h. Keys and values are parameters, so every word of a statement is Cleave's own.
#include "targets/sql/scope.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"
#include "targets/sql/rows.h"
#include "workloads/types/rows.h"

namespace cleave {
namespace {

class ScopedSqlConnection : public SqlConnection {
 public:
  ScopedSqlConnection(SqlScope scope, std::unique_ptr<SqlConnection> inner)
      : scope_(std::move(scope)), inner_(std::move(inner)) {}

  asio::awaitable<SqlResult> Run(std::string sql, std::vector<std::string> parameters) override {
    sql = scope_.Rewrite(sql);
    if (sql.empty()) co_return SqlResult();
    try {
      co_return co_await inner_->Run(std::move(sql), std::move(parameters));
    } catch (const StoreError& error) {
      demoted_ = demoted_ || error.symbol == "read-only";
      throw;
    }
  }
  bool Idle() const override { return !demoted_ && inner_->Idle(); }
  bool InTransaction() const override { return inner_->InTransaction(); }
  bool Alive() const override { return !demoted_ && inner_->Alive(); }

 private:
  const SqlScope scope_;
  const std::unique_ptr<SqlConnection> inner_;
  bool demoted_ = false;
};

std::string ScopedWord(const SqlScope& scope, const std::string& word) {
  if (word == "versions") return scope.name + "_shop_versions";  // an index names no schema
  if (word.starts_with("sql_")) return scope.Table(word);  // the tables of the workload `sql`
  const bool table = word == "kv" || word == "stamps" || word == "elements" ||
                     word.starts_with("shop.") || word.starts_with("bank.");
  return table ? scope.Table(word) : word;
}

}  // namespace

std::string SqlScope::Table(std::string table) const {
  std::ranges::replace(table, '.', '_');
  const std::string& in = own_schema ? name : schema;
  return (in.empty() ? "" : in + ".") + name + "_" + table;
}

std::string SqlScope::AllTables() const { return Join(Tables()); }

std::vector<std::string> SqlScope::Tables() const {
  std::vector<std::string> tables = {Table("kv"), Table("elements"), Table("run"), Table("owner")};
  tables.push_back(Table("stamps"));
  for (const RowsTable& table : kRowsTables) {
    tables.push_back(Table(Format("{}.{}", table.schema, table.name)));
  }
  return tables;
}

std::string SqlScope::Rewrite(const std::string& sql) const {
  if (sql.starts_with("CREATE SCHEMA") || sql.starts_with("CREATE DATABASE")) return "";
  if (sql == kExistingTables) {
    return Format(
        "SELECT REPLACE(REPLACE(table_name, '{}_', ''), '_', '.') FROM information_schema.tables "
        "WHERE table_name LIKE '{}%'",
        name, name);
  }
  std::string scoped;
  for (size_t at = 0, end = 0; at < sql.size(); at = end) {
    end = std::clamp(sql.find_first_of(" ,()", at), at + 1, sql.size());
    scoped += ScopedWord(*this, sql.substr(at, end - at));
  }
  for (const char* verb : {"CREATE ", "ALTER ", "DROP ", "INSERT ", "UPDATE ", "DELETE "}) {
    if (sql.starts_with(verb) && scoped == sql)
      throw std::logic_error(Format("unknown table: {}", sql));
  }
  return scoped;
}

std::string QuotedSqlName(const std::string& name, char quote) {
  std::string quoted(1, quote);
  for (const char c : name) quoted.append(c == quote ? 2 : 1, c);
  return quoted + quote;
}

std::unique_ptr<SqlConnection> InSqlScope(SqlScope scope, std::unique_ptr<SqlConnection> inner) {
  return std::make_unique<ScopedSqlConnection>(std::move(scope), std::move(inner));
}

}  // namespace cleave
