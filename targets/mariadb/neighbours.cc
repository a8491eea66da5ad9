// See neighbours.h. The filters of replicas cannot be seen from their primary. A run is safe under
// them because its sessions use the database of its tables: see EnterScope in running.cc.
// https://mariadb.com/kb/en/replication-filters
#include "targets/mariadb/neighbours.h"

#include "harness/base/format.h"
#include "targets/mariadb/login_pace.h"
#include "targets/sql/client.h"
#include "targets/sql/questions.h"

namespace cleave {
namespace {

constexpr const char* kHourlyLimits[] = {"MAX_QUERIES_PER_HOUR", "MAX_UPDATES_PER_HOUR",
                                         "MAX_CONNECTIONS_PER_HOUR"};

/// Yes has the limit's name. MySQL shows no limits among the grants, and old servers only there.
asio::awaitable<SafetyAnswer> HasHourlyLimit(SqlConnection& connection) {
  SqlReply account = co_await AskServer(connection, "SHOW CREATE USER CURRENT_USER()");
  if (account.Unknown()) account = co_await AskServer(connection, "SHOW GRANTS");
  const std::string first = account.Value().value_or("");
  if (!first.starts_with("CREATE USER") && !first.starts_with("GRANT")) {
    co_return account.CannotTell();
  }
  for (const char* limit : kHourlyLimits) {
    if (first.contains(limit)) co_return SafetyAnswer::Yes(limit);
  }
  co_return SafetyAnswer::No();
}

/// An account that has used up its hour can neither clean up nor serve its application.
asio::awaitable<void> RefuseHourlyLimits(SqlConnection& connection, StoreFindings* findings) {
  const SafetyAnswer limited = co_await HasHourlyLimit(connection);
  if (!findings->Holds(limited, {"the account has hourly limits",
                                 "a run could use them up, and then not drop its tables"})) {
    co_return;
  }
  throw StoreRefused(
      Format("a run could use up the account's {}, and then not drop its tables\n"
             "  use an account without this limit",
             limited.why()));
}

asio::awaitable<void> InspectGalera(SqlConnection& connection, const TargetOptions& options,
                                    StoreFindings* findings) {
  const SafetyCheck check = {"the server is a member of Galera with wsrep_OSU_method = RSU",
                             "the other members would lack the tables, and leave the cluster"};
  const SqlReply galera = co_await AskServer(connection, "SELECT @@wsrep_on");
  if (galera.Unknown() || !findings->Holds(galera.IsOn(), check)) co_return;
  const SqlReply rolls = co_await AskServer(connection, "SELECT @@wsrep_OSU_method = 'RSU'");
  if (findings->Holds(rolls.IsOn(), check)) {
    throw StoreRefused(
        "with wsrep_OSU_method = RSU, the other members would get rows of tables that they lack, "
        "and leave the cluster\n  set it to TOI");
  }
  findings->Notice(
      Format("hold up all writes of the Galera cluster while it creates{} or drops a table",
             options.interface == "rows" ? ", alters" : ""));
}

/// Whether binlog-do-db names the session's database and leaves out new ones. Yes has its name.
asio::awaitable<SafetyAnswer> LogsOnlyNamedDatabases(SqlConnection& connection) {
  constexpr size_t kColumn = 2;
  SqlReply status = co_await AskServer(connection, "SHOW MASTER STATUS");
  if (status.Unknown()) status = co_await AskServer(connection, "SHOW BINARY LOG STATUS");
  const std::optional<std::string> only = status.Value(kColumn);
  if (!only) co_return status.CannotTell();
  if (only->empty()) co_return SafetyAnswer::No();
  const SqlReply session = co_await AskServer(connection, "SELECT COALESCE(DATABASE(), '')");
  const std::optional<std::string> database = session.Value();
  if (!database) co_return session.CannotTell();
  const bool named = (Format(",{},", *only)).contains(Format(",{},", *database));
  co_return named ? SafetyAnswer::Yes(*database) : SafetyAnswer::No();
}

ConnectionRoom UnknownMariadbRoom(const SqlReply& reply) { return {0, "", reply.CannotTell()}; }

}  // namespace

asio::awaitable<bool> InspectMariadb(SqlConnection& connection, const TargetOptions& options,
                                     StoreFindings* findings) {
  co_await RefuseHourlyLimits(connection, findings);
  co_await InspectGalera(connection, options, findings);
  const SqlReply logs = co_await AskServer(connection, "SELECT @@log_bin AND @@sql_log_bin");
  if (!findings->Holds(logs.IsOn(), {"the server writes a binary log",
                                     "replicas and change capture would get the tables, too"})) {
    co_return true;
  }
  if (IsolationOf(options, "repeatable-read") == "read committed") {
    const SqlReply format = co_await AskServer(connection, "SELECT @@binlog_format = 'STATEMENT'");
    if (findings->Holds(format.IsOn(), {"binlog_format is STATEMENT", "all writes would fail"})) {
      throw StoreRefused(
          "with binlog_format = STATEMENT, InnoDB refuses all writes at read committed\n"
          "  choose another --isolation");
    }
  }
  findings->Notice("write to the binary log, so replicas and change capture get its tables, too");
  const SafetyAnswer filtered = co_await LogsOnlyNamedDatabases(connection);
  SafetyCheck check = {
      "the binary log leaves out a new schema",
      "replicas would lack the run's tables, so a failover would look like a loss"};
  if (filtered.kind() == SafetyAnswer::Kind::kCannotTell) {
    check.remedy = co_await GrantToSeeReplication(connection);
  }
  if (!findings->Holds(filtered, check)) co_return true;
  findings->Notice(
      Format("put the tables into {}, because binlog-do-db logs no new schema", filtered.why()));
  co_return false;
}

asio::awaitable<int64_t> InterruptedLoginLimit(SqlConnection& connection,
                                               const TargetOptions& options,
                                               StoreFindings* findings) {
  const std::string risk =
      "the server could block this machine for all users, until somebody flushes its host cache";
  const SqlReply reply = co_await AskServer(
      connection, "SELECT @@skip_name_resolve OR @@host_cache_size = 0, @@max_connect_errors");
  if (reply.IsOn().kind() == SafetyAnswer::Kind::kYes) co_return INT64_MAX;  // It counts nothing.
  const std::optional<int64_t> limit = reply.Number(1);
  if (!limit) {
    findings->LeaveOpen(reply.CannotTell(), {"max_connect_errors is lower than usual", risk});
    co_return LoginPace::kUsualLimit;
  }
  const std::string setting = Format("max_connect_errors = {}", *limit);
  if (options.empty) {
    findings->LeaveOpen(SafetyAnswer::CannotTell("Cleave cannot count the logins of your client"),
                        {Format("interrupted logins stay below {}", setting), risk,
                         "raise max_connect_errors, or inject no faults"});
  } else if (*limit < LoginPace::kUsualLimit) {
    findings->Notice(
        Format("pause for long after interrupted logins, because with {} {}", setting, risk));
  }
  co_return *limit;
}

asio::awaitable<std::string> GrantToSeeReplication(SqlConnection& connection) {
  const SqlReply reply = co_await AskServer(connection, "SELECT CURRENT_USER(), VERSION()");
  std::string account = reply.Value().value_or("USER@HOST");
  if (const size_t at = account.rfind('@'); at != std::string::npos) account.replace(at, 1, "'@'");
  const bool mariadb = reply.Value(1).value_or("").contains("MariaDB");
  co_return Format("GRANT {} ON *.* TO '{}'",
                   mariadb ? "BINLOG MONITOR, SLAVE MONITOR" : "REPLICATION CLIENT", account);
}

asio::awaitable<ConnectionRoom> MariadbConnectionsLeft(SqlConnection& connection) {
  // The session's max_user_connections is that of the account, if the account has one.
  const SqlReply limits =
      co_await AskServer(connection, "SELECT @@max_connections, @@max_user_connections");
  const std::optional<int64_t> most = limits.Number(), of_user = limits.Number(1);
  if (!most || !of_user) co_return UnknownMariadbRoom(limits);
  const SqlReply threads =
      co_await AskServer(connection, "SHOW GLOBAL STATUS LIKE 'Threads_connected'");
  const std::optional<int64_t> taken = threads.Number(1);
  if (!taken || *most <= 0) co_return UnknownMariadbRoom(threads);
  ConnectionRoom room;
  room.left = *most - *taken;
  room.limit = "max_connections";
  if (*of_user <= 0) co_return room;
  const SqlReply sessions =
      co_await AskServer(connection,
                         "SELECT COUNT(*) FROM information_schema.processlist "
                         "WHERE user = SUBSTRING_INDEX(USER(), '@', 1)");
  const std::optional<int64_t> own = sessions.Number();
  if (!own) co_return UnknownMariadbRoom(sessions);
  if (*of_user - *own < room.left) {
    room.left = *of_user - *own;
    room.limit = "max_user_connections";
  }
  co_return room;
}

}  // namespace cleave
