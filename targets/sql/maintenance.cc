// See maintenance.h.
#include "targets/sql/maintenance.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/words.h"

namespace cleave {
namespace {

enum SqlChoreOf { kOfPostgres, kOfMariadb, kOfGalera };

struct SqlChore {
  SqlChoreOf store;
  std::string_view name, summary;
  /// If it ends with a space, the names of all tables follow.
  std::string_view sql;
  std::string_view on = "", group = "", undo = "";
};

// Two statements that lock a table would wait for each other or deadlock, so they have one group.
constexpr SqlChore kSqlChores[] = {
    {kOfPostgres, "checkpoint", "writes all changed pages to disk", "CHECKPOINT"},
    {kOfPostgres, "vacuum", "removes dead rows and freezes the others", "VACUUM (FREEZE, ANALYZE)",
     "leader", "tables"},
    {kOfPostgres, "vacuum-full", "rewrites all tables", "VACUUM FULL", "leader", "tables"},
    {kOfPostgres, "reindex", "rebuilds all indexes beside the clients",
     "REINDEX SCHEMA CONCURRENTLY public", "leader", "tables"},
    {kOfMariadb, "optimize", "rebuilds all tables", "OPTIMIZE TABLE ", "", "tables"},
    {kOfMariadb, "analyze", "renews the statistics of all tables", "ANALYZE TABLE ", "", "tables"},
    {kOfMariadb, "flush-logs", "closes and opens the logs", "FLUSH LOGS"},
    {kOfGalera, "desync", "lets a node lag, as for a backup", "SET GLOBAL wsrep_desync = ON", "",
     "", "SET GLOBAL wsrep_desync = OFF"}};

/// Some workloads make databases of their own. The server is Cleave's, so all of them are meant.
constexpr char kTablesOfWorkloads[] =
    "SELECT CONCAT('`', table_schema, '`.`', table_name, '`') FROM information_schema.tables "
    "WHERE table_type = 'BASE TABLE' AND table_schema NOT IN "
    "('mysql', 'sys', 'performance_schema', 'information_schema')";

std::vector<StoreAction> SqlActionsOf(SqlChoreOf store) {
  std::vector<StoreAction> actions;
  for (const SqlChore& chore : kSqlChores) {
    if (chore.store != store && !(store == kOfGalera && chore.store == kOfMariadb)) continue;
    StoreAction& action = actions.emplace_back();
    action.name = chore.name;
    action.summary = chore.summary;
    action.on = chore.on;
    action.group = chore.group;
    action.undo = !chore.undo.empty();
  }
  return actions;
}

}  // namespace

std::vector<StoreAction> PostgresActions() { return SqlActionsOf(kOfPostgres); }
std::vector<StoreAction> MariadbActions() { return SqlActionsOf(kOfMariadb); }
std::vector<StoreAction> GaleraActions() { return SqlActionsOf(kOfGalera); }

asio::awaitable<std::string> MaintainSql(SqlConnection& connection, std::string action, bool undo) {
  const SqlChore& chore = *std::ranges::find(kSqlChores, action, &SqlChore::name);
  std::string sql(undo ? chore.undo : chore.sql);
  if (sql.ends_with(' ')) {
    const SqlResult tables = co_await connection.Run(kTablesOfWorkloads);
    std::vector<std::string> names;
    for (const auto& row : tables.rows) names.push_back(row.at(0).value_or(""));
    if (names.empty()) throw std::runtime_error("there is no table yet");
    sql += Join(names, ", ");
  }
  const SqlResult result = co_await connection.Run(sql);
  // These statements report a failure in a row: the table, the operation, "error" and the reason.
  for (const auto& row : result.rows) {
    if (row.size() < 4 || (row[2] != "error" && row[2] != "Error")) continue;
    throw std::runtime_error(Format("{}: {}", row[0].value_or(""), row[3].value_or("")));
  }
  co_return "";
}

}  // namespace cleave
