// See neighbours.h. The filters of replicas cannot be seen from their primary. A run is safe under
// them because its sessions use the database of its tables: see EnterScope in running.cc.
// https://mariadb.com/kb/en/replication-filters
#include "targets/mariadb/neighbours.h"

#include <cstdlib>

#include "targets/sql/client.h"
#include "targets/sql/running.h"

namespace cleave {
namespace {

constexpr const char* kHourlyLimits[] = {"MAX_QUERIES_PER_HOUR", "MAX_UPDATES_PER_HOUR",
                                         "MAX_CONNECTIONS_PER_HOUR"};
constexpr const char* kReplicaStatus[] = {"SHOW REPLICA STATUS", "SHOW SLAVE STATUS"};

bool IsSwitchedOn(const std::string& value) { return value == "1" || value == "ON"; }
int64_t MariadbCount(const std::string& text) { return std::strtoll(text.c_str(), nullptr, 10); }

/// An account that has used up its hour can neither clean up nor serve its application.
asio::awaitable<void> RefuseHourlyLimits(SqlConnection& connection) {
  const auto grants = co_await SqlColumn(connection, "SHOW GRANTS");
  if (!grants) co_return;
  for (const std::string& grant : *grants) {
    for (const char* limit : kHourlyLimits) {
      if (grant.find(limit) == std::string::npos) continue;
      throw StoreRefused("a run could use up the account's " + std::string(limit) +
                         ", and then not drop its tables\n  use an account without this limit");
    }
  }
}

asio::awaitable<void> InspectGalera(SqlConnection& connection, const TargetOptions& options,
                                    StoreFindings* findings) {
  const std::string galera = co_await SqlFact(connection, "SELECT @@wsrep_on");
  if (!IsSwitchedOn(galera)) co_return;
  const std::string method = co_await SqlFact(connection, "SELECT @@wsrep_OSU_method");
  if (method == "RSU") {
    throw StoreRefused(
        "with wsrep_OSU_method = RSU, the other members would get rows of tables that they lack, "
        "and leave the cluster\n  set it to TOI");
  }
  findings->Notice(std::string("hold up all writes of the Galera cluster while it creates") +
                   (options.interface == "rows" ? ", alters" : "") + " or drops a table");
}

/// The databases of binlog-do-db; "" if there are none, or if the user may not ask.
asio::awaitable<std::string> LoggedDatabases(SqlConnection& connection) {
  constexpr size_t kColumn = 2;
  const std::string databases = co_await SqlFact(connection, "SHOW MASTER STATUS", kColumn);
  if (!databases.empty()) co_return databases;
  co_return co_await SqlFact(connection, "SHOW BINARY LOG STATUS", kColumn);  // MySQL 8.4
}

}  // namespace

asio::awaitable<bool> InspectMariadb(SqlConnection& connection, const TargetOptions& options,
                                     StoreFindings* findings) {
  co_await RefuseHourlyLimits(connection);
  co_await InspectGalera(connection, options, findings);
  const std::string logs = co_await SqlFact(connection, "SELECT @@log_bin AND @@sql_log_bin");
  if (!IsSwitchedOn(logs)) co_return true;
  const std::string format = co_await SqlFact(connection, "SELECT @@binlog_format");
  if (format == "STATEMENT" && IsolationOf(options, "repeatable-read") == "read committed") {
    throw StoreRefused(
        "with binlog_format = STATEMENT, InnoDB refuses all writes at read committed\n"
        "  choose another --isolation");
  }
  findings->Notice("write to the binary log, so replicas and change capture get its tables, too");
  const std::string only = co_await LoggedDatabases(connection);
  if (only.empty()) co_return true;
  const std::string database = co_await SqlFact(connection, "SELECT DATABASE()");
  if (("," + only + ",").find("," + database + ",") == std::string::npos) co_return true;
  findings->Notice("put the tables into " + database + ", because binlog-do-db logs no new schema");
  co_return false;
}

/// A transaction that only a replica has stops it under gtid_strict_mode, and spoils a failover.
asio::awaitable<void> RefuseWritableReplica(SqlConnection& connection, StoreFindings* findings) {
  const std::string running =
      co_await SqlFact(connection, "SHOW GLOBAL STATUS LIKE 'Slaves_running'", 1);
  bool replica = MariadbCount(running) > 0;
  // MySQL has no such counter. These need a privilege, and each version knows one of them.
  constexpr size_t kApplierRuns = 11;
  for (const char* question : kReplicaStatus) {
    const std::string applies = co_await SqlFact(connection, question, kApplierRuns);
    replica = replica || applies == "Yes";
  }
  if (!replica) co_return;
  findings->Refuse(Hazard::kReplica,
                   "it is a replica without read_only, and writes could stop its replication",
                   "name its primary instead");
}

asio::awaitable<std::optional<ConnectionRoom>> MariadbConnectionsLeft(SqlConnection& connection) {
  const std::string most = co_await SqlFact(connection, "SELECT @@max_connections");
  const std::string taken =
      co_await SqlFact(connection, "SHOW GLOBAL STATUS LIKE 'Threads_connected'", 1);
  if (MariadbCount(most) <= 0 || taken.empty()) co_return std::nullopt;
  ConnectionRoom room;
  room.left = MariadbCount(most) - MariadbCount(taken);
  room.limit = "max_connections";
  // The session's value is that of the account, if the account has one.
  const std::string of_user = co_await SqlFact(connection, "SELECT @@max_user_connections");
  if (MariadbCount(of_user) <= 0) co_return room;
  const std::string own = co_await SqlFact(connection,
                                           "SELECT COUNT(*) FROM information_schema.processlist "
                                           "WHERE user = SUBSTRING_INDEX(USER(), '@', 1)");
  if (const int64_t left = MariadbCount(of_user) - MariadbCount(own); left < room.left) {
    room.left = left;
    room.limit = "max_user_connections";
  }
  co_return room;
}

}  // namespace cleave
