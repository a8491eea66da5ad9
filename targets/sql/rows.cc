// See rows.h.
#include "targets/sql/rows.h"

#include <algorithm>
#include <string>
#include <vector>

#include "harness/run/sleep.h"
#include "targets/common/client_parts.h"
#include "workloads/types/rows.h"

namespace cleave {
namespace {

constexpr int64_t kPortion = 1'000;  // products

std::string FullName(const RowsTable& table) {
  return std::string(table.schema) + "." + table.name;
}

/// All columns of all rows in one list. Parsing it at once is faster than number by number.
Json FlatList(const SqlResult& result) {
  std::string list;
  for (const auto& row : result.rows) {
    for (const auto& column : row) list += (list.empty() ? "" : ",") + column.value_or("null");
  }
  return ParseJson("[" + list + "]");
}

/// A migration may have lost a table. So it is left out, and that is no error.
asio::awaitable<Json> ReadTables(SqlConnection& connection, bool watched) {
  const SqlResult existing = co_await connection.Run(kExistingTables);
  Json tables = Json::object();
  for (const RowsTable& table : kRowsTables) {
    const std::string name = FullName(table);
    const bool exists = std::any_of(existing.rows.begin(), existing.rows.end(),
                                    [&name](const auto& row) { return row.at(0) == name; });
    if (!exists || (watched && !table.watched)) continue;
    const std::string columns = table.has_versions ? "id, version" : "number";
    const SqlResult rows =
        co_await connection.Run("SELECT " + columns + " FROM " + name + " ORDER BY id");
    tables[table.name] = FlatList(rows);
  }
  co_return tables;
}

asio::awaitable<void> WriteRow(SqlConnection& connection, const std::string& table,
                               const SqlRowStatements& statements, const Invocation& invocation) {
  std::vector<std::string> parameters(1, DumpJson(invocation.key));
  std::string sql = "DELETE FROM " + table + " WHERE id = $1";
  if (!invocation.value.is_null()) {
    parameters.push_back(DumpJson(invocation.value));
    sql = "INSERT INTO " + table + " " + statements.replace;
  }
  co_await connection.Run(std::move(sql), std::move(parameters));
}

asio::awaitable<void> WriteBoth(SqlConnection& connection, const SqlRowStatements& statements,
                                const Invocation& invocation) {
  const std::string order = "shop.orders", payment = "bank.payments";
  co_await WriteRow(connection, order, statements, invocation);
  if (!invocation.value.is_null() && StaysOpen(invocation.value.get<int64_t>())) {
    co_await Sleep(kStaysOpen);
  }
  co_await WriteRow(connection, payment, statements, invocation);
}

}  // namespace

asio::awaitable<void> MakeSqlRows(SqlConnection& connection, const SqlRowStatements& statements) {
  for (const char* create : statements.create) co_await connection.Run(create);
  // Each portion commits by itself. On a busy machine the connection's time ends before all
  // products are there, and then the next attempt goes on where this one stopped.
  const SqlResult last = co_await connection.Run("SELECT COALESCE(MAX(id), 0) FROM shop.products");
  for (int64_t id = std::stoll(last.rows.at(0).at(0).value()); id < kProducts;) {
    const int64_t first = id + 1;
    id = std::min(id + kPortion, kProducts);
    const std::vector<std::string> portion = {std::to_string(first), std::to_string(id),
                                              std::to_string(kProductBytes)};
    co_await connection.Run(statements.add_products, portion);
  }
}

asio::awaitable<Json> RunOnSqlRows(SqlConnection& connection, const SqlRowStatements& statements,
                                   const Invocation& invocation) {
  const std::string& f = invocation.f;
  if (f == "scan" || f == "watch") {
    for (const char* begin : statements.begin_snapshot) co_await connection.Run(begin);
    co_return co_await ReadTables(connection, f == "watch");
  }
  if (f != "write" && f != "insert" && f != "alter") ThrowUnknownFunction("rows", f);
  co_await connection.Run("START TRANSACTION");  // the caller commits
  if (f == "write") {
    co_await WriteBoth(connection, statements, invocation);
  } else if (f == "alter") {
    const auto change = std::find(std::begin(kSchemaChanges), std::end(kSchemaChanges),
                                  invocation.value.get<std::string>());
    co_await connection.Run(statements.alter[change - std::begin(kSchemaChanges)]);
  } else {
    const std::vector<std::string> number(1, DumpJson(invocation.value));
    co_await connection.Run("INSERT INTO shop.tickets (number) VALUES ($1)", number);
  }
  co_return nullptr;
}

}  // namespace cleave
