// See tables.h.
#include "targets/sql/predicates/tables.h"

#include <algorithm>
#include <charconv>

#include "harness/base/text.h"
#include "targets/sql/questions.h"
#include "workloads/types/sql/sql_text.h"

namespace cleave::predicates {
namespace {

bool IsMissingTable(const StoreError& error) {
  return error.symbol == "sqlstate-42P01" || error.symbol == "no-such-table";
}

asio::awaitable<bool> Accepts(SqlConnection& connection, std::vector<std::string> statements) {
  try {
    co_await RunEach(connection, std::move(statements));
  } catch (const StoreError& error) {
    if (!connection.Alive() || !IsLack(error)) throw;
    co_return false;
  }
  co_return true;
}

/// Statements that need the feature, and meet no row of another statement. None for a feature that
/// only shapes the schema or the choice of ids.
std::vector<std::string> TrialOf(Features feature, const SqlText& text, int cell) {
  const int id = (cell + 1) * kCellWidth - 1;
  const SqlText plain{text.dialect, feature, text.name};
  std::vector<std::string> sql = plain.Begin("");
  const size_t begin = sql.size();
  for (int verb = 0; verb <= static_cast<int>(Verb::kUndo); ++verb) {
    const Statement trial{
        static_cast<Verb>(verb), {kId, id, id}, kValue, 0, {id, cell * kCellWidth, 0}};
    const Features needs = FeaturesOf({trial}) & ~kFirstSavepoint;
    if (needs != feature && !(verb == 0 && (feature & kPlans) != 0)) continue;
    for (std::string& one : plain.Of(trial, 0)) sql.push_back(std::move(one));
  }
  if (sql.size() == begin) sql.clear();
  return sql;
}

}  // namespace

bool IsLack(const StoreError& error) {
  // MySQL: no SUPER for a trigger, not supported yet, switched off, partitions with foreign keys.
  // TiDB has the numbers from 8000.
  constexpr const char* kLacks[] = {"sqlstate-42", "sqlstate-0A", "syntax-error", "access-denied",
                                    "error-1419",  "error-1227",  "error-1235",   "error-1289",
                                    "error-1506",  "error-1071",  "error-1524",   "error-8200",
                                    "error-8048"};
  return !IsMissingTable(error) && std::ranges::any_of(kLacks, [&](const char* lack) {
    return error.symbol.starts_with(lack);
  });
}

asio::awaitable<std::string> IsolationInForce(SqlConnection& connection, Dialect dialect) {
  std::string level;
  if (dialect == Dialect::kPostgres) {
    co_await connection.Run("BEGIN");
    const SqlReply shown = co_await AskServer(connection, "SHOW transaction_isolation");
    level = shown.Value().value_or("");
    co_await connection.Run("ROLLBACK");
  } else {
    const SqlReply shown = co_await AskServer(
        connection,
        "SHOW VARIABLES WHERE Variable_name IN ('transaction_isolation', 'tx_isolation')");
    level = shown.Value(1).value_or("");
  }
  level = WithReplaced(Lowercase(level), '-', ' ');
  const bool known = level == "serializable" || level == "repeatable read" ||
                     level == "read committed" || level == "read uncommitted";
  co_return known ? level : std::string();
}

asio::awaitable<SqlResult> RunEach(SqlConnection& connection, std::vector<std::string> statements) {
  SqlResult result;
  for (std::string& sql : statements) {
    const bool optional = sql.starts_with("VACUUM");  // It only permits more plans.
    try {
      result = co_await connection.Run(std::move(sql));
    } catch (const StoreError& error) {
      if (!optional || !connection.Alive() || !IsLack(error)) throw;
    }
  }
  co_return result;
}

Json RowsJson(const SqlResult& result) {
  Json rows = Json::array();
  for (const auto& columns : result.rows) {
    Json row = Json::array();
    for (const std::optional<std::string>& column : columns) {
      if (!column) {
        row.push_back(nullptr);
        continue;
      }
      int number = 0;
      const char* const end = column->data() + column->size();
      const auto [next, error] = std::from_chars(column->data(), end, number);
      const bool whole = error == std::errc() && next == end;
      row.push_back(whole && row.size() < 3 ? Json(number) : Json(*column));
    }
    rows.push_back(std::move(row));
  }
  return rows;
}

asio::awaitable<Json> CreateTable(SqlConnection& connection, SqlTable table, int drop) {
  SqlText text{table.dialect, 0, TableName(drop)};
  try {
    if (drop > 0) co_await connection.Run(text.Drop());
  } catch (const StoreError&) {
    if (!connection.Alive()) throw;  // Otherwise the old table stays until the run's end.
  }
  text.name = TableName(table.number);
  const Features asked = table.features;
  const Features possible = table.dialect == Dialect::kPostgres ? asked : asked & ~kOnlyOfPostgres;
  text.features = possible;
  const bool made = co_await Accepts(connection, text.Create(table));
  if (!made) {
    // Each feature that shapes the schema is added by itself, because several may be lacking.
    const Features doubtful = possible & (kOfSchema | kDeletes);
    text.features &= ~doubtful;
    for (const Features feature : EachFeature(doubtful)) {
      co_await connection.Run(text.Drop());
      text.features |= feature;
      const bool accepted = co_await Accepts(connection, text.Create(table));
      if (!accepted) text.features &= ~feature;
    }
    co_await connection.Run(text.Drop());
    co_await RunEach(connection, text.Create(table));
  }
  table.features = text.features;
  for (const Features feature : EachFeature(text.features)) {
    std::vector<std::string> trial = TrialOf(feature, text, std::max(table.cell, 0));
    if (trial.empty()) continue;
    const bool accepted = co_await Accepts(connection, std::move(trial));
    if (!accepted) table.features &= ~feature;
    co_await connection.Run("ROLLBACK");
  }
  table.lacks = asked & ~table.features;
  if (table.isolation.empty())
    table.isolation = co_await IsolationInForce(connection, table.dialect);
  if (table.dialect != Dialect::kPostgres) {
    const SqlResult wsrep = co_await connection.Run("SHOW GLOBAL VARIABLES LIKE 'wsrep_on'");
    table.galera = !wsrep.rows.empty() && wsrep.rows[0].at(1) == "ON";
  }
  co_return ToJson(table, true);
}

asio::awaitable<Json> DumpTable(SqlConnection& connection, SqlTable table) {
  const SqlText text{table.dialect, 0, TableName(table.number)};
  Json answer = Json::object();
  answer["rows"] = Json::array();
  // A node of Galera must have caught up, whatever --sync-wait says. Other servers may refuse this.
  if (table.dialect == Dialect::kMariadb) {
    [[maybe_unused]] const SqlReply waited =
        co_await AskServer(connection, "SET STATEMENT wsrep_sync_wait = 1 FOR SELECT 1");
  }
  try {
    co_await RunEach(connection, text.Begin("repeatable read"));
    const SqlResult rows = co_await connection.Run(text.Dump());
    answer["rows"] = RowsJson(rows);
    if (table.dialect != Dialect::kMysql || (table.features & kDeletes) == 0) co_return answer;
    const SqlResult gone = co_await connection.Run(text.Dump("_gone"));
    answer["gone"] = RowsJson(gone);
    co_return answer;
  } catch (const StoreError& error) {
    if (!IsMissingTable(error)) throw;
  }
  co_await connection.Run("ROLLBACK");
  co_await RunEach(connection, text.Begin("repeatable read"));
  co_return answer;
}

}  // namespace cleave::predicates
