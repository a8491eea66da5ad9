// See harm.h.
#include "targets/mariadb/harm.h"

#include "harness/base/format.h"
#include "targets/sql/questions.h"

namespace cleave {
namespace {

/// An account sees only the tables on which it has a privilege.
constexpr const char* kSeesAllTables =
    "SELECT COUNT(*) > 0 FROM information_schema.user_privileges WHERE privilege_type = 'SELECT' "
    "AND REPLACE(grantee, '''', '') = CURRENT_USER()";

asio::awaitable<SafetyAnswer> HasTablesOfEngine(SqlConnection& connection, std::string engine) {
  const std::string query = Format(
      "SELECT CONCAT(table_schema, '.', table_name) FROM information_schema.tables WHERE "
      "table_schema NOT IN ('information_schema', 'performance_schema', 'mysql', 'sys') AND engine "
      "= '{}' LIMIT 3",
      engine);
  const SqlReply tables = co_await AskServer(connection, query);
  co_return tables.HasNames();
}

/// What may be lost, or is hidden; "" if there is no doubt.
asio::awaitable<std::string> DoubtAboutMariadb(SqlConnection& connection, Upset upset) {
  if (upset == Upset::kCrash) {
    const SafetyAnswer myisam = co_await HasTablesOfEngine(connection, "MyISAM");
    if (myisam.kind() == SafetyAnswer::Kind::kYes) {
      co_return Format("a crash can damage MyISAM tables, such as {}", myisam.why());
    }
    const SqlReply flush =
        co_await AskServer(connection, "SELECT @@innodb_flush_log_at_trx_commit");
    if (flush.Number() == 0) {
      co_return "with innodb_flush_log_at_trx_commit = 0, the last commits may be lost";
    }
  }
  const SqlReply sees_all = co_await AskServer(connection, kSeesAllTables);
  co_return sees_all.Number() == 1 ? "" : "this account lacks SELECT ON *.*, so it may miss tables";
}

}  // namespace

asio::awaitable<StoreHarm> HarmOfEndToMariadb(SqlConnection& connection, Upset upset) {
  StoreHarm harm;
  const SqlReply folder = co_await AskServer(connection, "SELECT @@datadir");
  harm.folder = folder.Value().value_or("");
  harm.answer = co_await HasTablesOfEngine(connection, "MEMORY");
  if (harm.answer.kind() == SafetyAnswer::Kind::kYes) {
    harm.answer =
        SafetyAnswer::Yes(Format("a restart empties MEMORY tables, such as {}", harm.answer.why()));
    harm.remedy = "use ALTER TABLE … ENGINE = InnoDB, which blocks writes while it copies";
  }
  if (harm.answer.kind() != SafetyAnswer::Kind::kNo) co_return harm;
  const std::string doubt = co_await DoubtAboutMariadb(connection, upset);
  if (!doubt.empty()) harm.answer = SafetyAnswer::CannotTell(doubt);
  co_return harm;
}

}  // namespace cleave
