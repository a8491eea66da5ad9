// See harm.h.
#include "targets/postgres/harm.h"

#include "harness/base/format.h"
#include "targets/sql/questions.h"

namespace cleave {
namespace {

constexpr size_t kMostOtherDatabases = 20;
constexpr const char* kUnloggedTables =
    "SELECT current_database() || '.' || nspname || '.' || relname FROM pg_class "
    "JOIN pg_namespace n ON n.oid = relnamespace WHERE relpersistence = 'u' AND relkind = 'r' "
    "AND nspname !~ '^cleave_' AND relname !~ '^cleave_' ORDER BY 1 LIMIT 3";
constexpr const char* kOtherDatabases =
    "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate "
    "AND datname <> current_database() ORDER BY 1";
/// Every account sees the rows of pg_stat_replication, if not their columns.
constexpr const char* kHasReplication =
    "SELECT pg_is_in_recovery() OR EXISTS (SELECT FROM pg_stat_replication)";
constexpr const char* kCanRewind =
    "SELECT current_setting('wal_log_hints')::bool OR current_setting('data_checksums')::bool";

/// Each database has its own catalog.
asio::awaitable<SafetyAnswer> HasUnloggedTables(SqlConnection& connection, PostgresLogIn log_in) {
  const SqlReply own = co_await AskServer(connection, kUnloggedTables);
  SafetyAnswer found = own.HasNames();
  if (found.kind() != SafetyAnswer::Kind::kNo) co_return found;
  const SqlReply others = co_await AskServer(connection, kOtherDatabases);
  const std::optional<std::vector<std::string>> databases = others.Column();
  if (!databases) co_return others.CannotTell();
  if (databases->size() > kMostOtherDatabases) {
    co_return SafetyAnswer::CannotTell("it has too many databases to look for unlogged tables");
  }
  for (const std::string& database : *databases) {
    try {
      const std::unique_ptr<SqlConnection> other = co_await log_in(database);
      const SqlReply tables = co_await AskServer(*other, kUnloggedTables);
      const SafetyAnswer there = tables.HasNames();
      if (there.kind() == SafetyAnswer::Kind::kYes) co_return there;
      if (there.kind() == SafetyAnswer::Kind::kCannotTell) found = there;
    } catch (const StoreError&) {
      found = SafetyAnswer::CannotTell(
          Format("this account cannot look for unlogged tables in the database {}", database));
    }
  }
  co_return found;
}

/// Whether a manager fails over, and how it treats the old primary, is not in the server.
asio::awaitable<StoreHarm> HarmOfPostgresFailover(SqlConnection& connection) {
  StoreHarm harm;
  const SqlReply replicates = co_await AskServer(connection, kHasReplication);
  if (replicates.IsOn().kind() == SafetyAnswer::Kind::kNo) co_return harm;
  const SqlReply rewinds = co_await AskServer(connection, kCanRewind);
  harm.answer = SafetyAnswer::CannotTell(
      rewinds.IsOn().kind() == SafetyAnswer::Kind::kNo
          ? "pg_rewind cannot work, because wal_log_hints and data_checksums are off"
          : "the server does not show whether its manager runs pg_rewind");
  harm.remedy =
      "turn on wal_log_hints and, for Patroni, use_pg_rewind; a rewind drops the commits that only "
      "the old primary has";
  co_return harm;
}

}  // namespace

/// A shutdown counts as a crash, because after SIGTERM the server waits for all its clients.
asio::awaitable<StoreHarm> HarmToPostgres(SqlConnection& connection, PostgresLogIn log_in,
                                          Upset upset) {
  if (upset == Upset::kFailover) co_return co_await HarmOfPostgresFailover(connection);
  StoreHarm harm;
  const SqlReply folder = co_await AskServer(
      connection, "SELECT setting FROM pg_settings WHERE name = 'data_directory'");
  harm.folder = folder.Value().value_or("");
  harm.answer = co_await HasUnloggedTables(connection, log_in);
  if (harm.answer.kind() == SafetyAnswer::Kind::kYes) {
    harm.answer = SafetyAnswer::Yes(
        Format("recovery empties unlogged tables, such as {}", harm.answer.why()));
    harm.remedy = "use ALTER TABLE … SET LOGGED, which locks the table while it copies it";
  }
  if (harm.answer.kind() != SafetyAnswer::Kind::kNo) co_return harm;
  const SqlReply commits = co_await AskServer(connection, "SHOW synchronous_commit");
  if (commits.Value() == "off") {
    harm.answer =
        SafetyAnswer::CannotTell("with synchronous_commit off, the last commits may be lost");
  }
  co_return harm;
}

}  // namespace cleave
