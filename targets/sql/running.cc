// See running.h.
#include "targets/sql/running.h"

#include "targets/client_parts.h"

namespace cleave {

asio::awaitable<std::string> RunningSql::AskSql(SqlConnection& connection, std::string sql) {
  const SqlResult result = co_await connection.Run(std::move(sql));
  co_return result.rows.at(0).at(0).value_or("");
}

asio::awaitable<bool> RunningSql::IsPrimary(size_t server, Connection* connection) {
  *connection = co_await LogIn(server);
  co_return co_await TakesWrites(**connection);
}

asio::awaitable<RunningSql::Connection> RunningSql::ToPrimary(size_t own) {
  if (!ClientsFollowLeader()) co_return co_await WithoutEffect(LogIn(own));
  Connection connection;
  const std::function<asio::awaitable<bool>(size_t)> is_primary = [&](size_t server) {
    return IsPrimary(server, &connection);
  };
  co_await FindPrimary(own, is_primary);
  co_return connection;
}

asio::awaitable<void> RunningSql::ConnectClient(size_t own, Connection& connection) {
  if (connection) co_return;
  Connection primary = co_await ToPrimary(own);
  connection = InSqlScope(scope_, std::move(primary));
}

std::unique_ptr<Client> RunningSql::Open(Node& node, int32_t) {
  const auto connect = [this, own = IndexOf(node)](Connection& connection) {
    return ConnectClient(own, connection);
  };
  return MakeSqlClient(options_.interface, {statements_, connect});
}

std::string RunningSql::CreateMark() const {
  return "CREATE TABLE " + scope_.Table("run") + " (id INT PRIMARY KEY)";
}

asio::awaitable<void> RunningSql::Claim() {
  const Connection primary = co_await ToPrimary(0);
  try {
    scope_.own_schema = true;
    // MariaDB may permit CREATE without DROP. This finds out before anything exists.
    co_await primary->Run("DROP TABLE IF EXISTS " + scope_.Table("run"));
    co_await primary->Run("CREATE SCHEMA " + scope_.name);
    co_return;
  } catch (const StoreError& error) {
    if (!error.definite) throw;
    scope_.own_schema = false;
  }
  co_await primary->Run("DROP TABLE IF EXISTS " + scope_.Table("run"));
  co_await primary->Run(CreateMark());
}

asio::awaitable<void> RunningSql::Furnish() {
  Connection primary = co_await ToPrimary(0);
  co_await EnterScope(*primary);
  if (scope_.own_schema) co_await primary->Run(CreateMark());
  const Connection scoped = InSqlScope(scope_, std::move(primary));
  co_await MakeSqlTables(*scoped, statements_, options_.interface);
}

asio::awaitable<bool> RunningSql::SeesScope(size_t server) {
  const Connection connection = co_await LogIn(server);
  try {
    co_await connection->Run("SELECT id FROM " + scope_.Table("run"));
    co_return true;
  } catch (const StoreError& error) {
    for (const char* absent : {"sqlstate-42P01", "no-such-table", "no-such-database"}) {
      if (error.symbol == absent) co_return false;
    }
    throw;
  }
}

asio::awaitable<int64_t> RunningSql::LeadingTerm(size_t server) {
  Connection connection;
  const bool primary = co_await IsPrimary(server, &connection);
  co_return primary ? 1 : 0;
}

/// CASCADE would also drop a view that somebody has made of these tables.
asio::awaitable<bool> RunningSql::Remove(size_t server) {
  const Connection primary = co_await ToPrimary(server);
  co_await primary->Run("DROP TABLE IF EXISTS " + scope_.AllTables());
  if (scope_.own_schema) co_await primary->Run("DROP SCHEMA IF EXISTS " + scope_.name);
  co_return true;
}

std::string RunningSql::ScopeWords() const {
  return (scope_.own_schema ? "the schema " : "the tables that begin with ") + scope_.name;
}

}  // namespace cleave
