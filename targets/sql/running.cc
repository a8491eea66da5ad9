// See running.h.
#include "targets/sql/running.h"

#include <algorithm>

#include "harness/base/words.h"
#include "targets/client_parts.h"

namespace cleave {

asio::awaitable<std::optional<std::vector<std::string>>> SqlColumn(SqlConnection& connection,
                                                                   std::string sql, size_t column,
                                                                   std::string* why) {
  std::optional<std::vector<std::string>> values;
  try {
    const SqlResult result = co_await connection.Run(std::move(sql));
    values.emplace();
    for (const auto& row : result.rows) {
      if (column < row.size()) values->push_back(row[column].value_or(""));
    }
  } catch (const StoreError& error) {
    if (!connection.Alive()) throw;
    if (why != nullptr) *why = error.symbol;
  }
  co_return values;
}

asio::awaitable<std::string> SqlFact(SqlConnection& connection, std::string sql, size_t column) {
  const auto values = co_await SqlColumn(connection, std::move(sql), column);
  co_return values && !values->empty() ? values->front() : std::string();
}

asio::awaitable<std::string> RunningSql::AskSql(SqlConnection& connection, std::string sql) {
  const SqlResult result = co_await connection.Run(std::move(sql));
  co_return result.rows.at(0).at(0).value_or("");
}

asio::awaitable<bool> RunningSql::IsPrimary(size_t server, Connection* connection) {
  connection->reset();
  *connection = co_await LogIn(server);
  co_return co_await TakesWrites(**connection);
}

asio::awaitable<RunningSql::Connection> RunningSql::ToPrimary(size_t own) {
  if (!ClientsFollowLeader()) {
    RequirePresent(own);
    co_return co_await WithoutEffect(LogIn(own));
  }
  Connection connection;
  const std::function<asio::awaitable<bool>(size_t)> is_primary = [&](size_t server) {
    return IsPrimary(server, &connection);
  };
  co_await FindPrimary(own, is_primary);
  co_return connection;
}

asio::awaitable<bool> RunningSql::IsReplica(size_t server, Connection* connection) {
  connection->reset();
  *connection = co_await LogInToReplica(server);
  const bool primary = co_await TakesWrites(**connection);
  co_return !primary;
}

asio::awaitable<RunningSql::Connection> RunningSql::ToReplica(size_t own) {
  Connection connection;
  const Fits is_replica = [&](size_t server) { return IsReplica(server, &connection); };
  co_await FindReplica(own, is_replica);
  co_return connection;
}

/// The session of a client that gave up may hang in the server for long. Without the check, clients
/// that connect again and again would fill the server.
asio::awaitable<void> RunningSql::ConnectClient(size_t own, bool replica, Connection& connection) {
  if (connection) co_return;
  asio::awaitable<Connection> login = replica ? ToReplica(own) : ToPrimary(own);
  Connection opened = co_await std::move(login);
  const std::optional<ConnectionRoom> room = co_await ConnectionsLeft(*opened);
  if (room && room->left < ConnectionsToLeave()) {
    throw StoreError("too-many-connections",
                     "Cleave leaves the last connections of " + room->limit +
                         " to others; a lower --concurrency needs fewer",
                     true);
  }
  connection = InSqlScope(scope_, std::move(opened));
}

std::unique_ptr<Client> RunningSql::Open(Node& node, int32_t) {
  const auto client = [this, own = IndexOf(node)](bool replica) {
    const auto connect = [this, own, replica](Connection& connection) {
      return ConnectClient(own, replica, connection);
    };
    return MakeSqlClient(options_.interface, {statements_, connect});
  };
  return WithReadsOnReplica(client(false), [&] { return client(true); });
}

std::map<std::string, std::string> RunningSql::Access(const Node& node) const {
  std::map<std::string, std::string> access = RunningStore::Access(node);
  access["PREFIX"] = "";
  access["SCHEMA"] = scope_.name;
  access["ISOLATION"] = IsolationOf(options_, "");
  return access;
}

std::vector<std::string> RunningSql::OwnParameters() const { return {"allow", "reads", "schema"}; }

std::string RunningSql::AdviceFor(const StoreError& error) const {
  for (const char* symbol : {"sqlstate-42501", "sqlstate-3F000", "access-denied"}) {
    if (error.symbol == symbol) return "\n  ?schema=NAME names a schema in which you may create";
  }
  return error.symbol == "no-such-database" ? "\n  name a database that exists in the URL" : "";
}

asio::awaitable<void> RunningSql::Inspect(size_t server) {
  if (const std::string schema = OwnParameter("schema"); !schema.empty()) {
    places_.new_schema = false;
    PlaceIn(schema);
  }
  if (ReadsOnReplica()) {
    const Connection replica = co_await ToReplica(server);
    const std::optional<ConnectionRoom> of_replica = co_await ConnectionsLeft(*replica);
    if (of_replica) RequireConnections(*of_replica);
    findings_.Notice("send reads to a replica, and the final reads to the primary");
  }
  const Connection primary = co_await ToPrimary(server);
  co_await InspectPrimary(*primary);
  if (options_.empty) {
    // The statements of a workload's client would meet the user's tables in any other schema.
    places_.existing_schema = false;
    if (!places_.new_schema) {
      throw StoreRefused(
          "the client of a workload needs a new schema for its tables: use a login "
          "that may create one, without ?schema=");
    }
  }
  const std::optional<ConnectionRoom> room = co_await ConnectionsLeft(*primary);
  if (room) RequireConnections(*room);
}

asio::awaitable<std::shared_ptr<void>> RunningSql::HoldConnection(size_t server) {
  Connection primary = co_await ToPrimary(server);
  co_await InspectSession(*primary);
  co_return std::shared_ptr<void>(std::move(primary));
}

std::string RunningSql::CreateMark() const {
  return "CREATE TABLE " + scope_.Table("run") + " (id INT PRIMARY KEY)";
}

asio::awaitable<void> RunningSql::Claim() {
  const Connection primary = co_await ToPrimary(0);
  try {
    scope_.own_schema = places_.new_schema;
    if (scope_.own_schema) {
      // MariaDB may permit CREATE without DROP. This finds out before anything exists.
      co_await primary->Run("DROP TABLE IF EXISTS " + scope_.Table("run"));
      co_await primary->Run("CREATE SCHEMA " + scope_.name);
      co_return;
    }
  } catch (const StoreError& error) {
    if (!error.definite || !places_.existing_schema) throw;
    scope_.own_schema = false;
  }
  co_await primary->Run("DROP TABLE IF EXISTS " + scope_.Table("run"));
  co_await primary->Run(CreateMark());
}

asio::awaitable<void> RunningSql::Furnish() {
  Connection primary = co_await ToPrimary(0);
  if (scope_.own_schema) co_await primary->Run(CreateMark());
  co_await InspectFirstTable(*primary);
  const std::string owner = scope_.Table("owner");
  const std::vector<std::string> record(1, OwnerRecord(options_.time_limit));
  co_await primary->Run("CREATE TABLE " + owner + " (id INT PRIMARY KEY, record TEXT)");
  co_await primary->Run("INSERT INTO " + owner + " VALUES (1, $1)", record);
  if (options_.empty) co_return;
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
  if (options_.empty && scope_.own_schema) {  // The workload has made what is in it.
    co_await primary->Run("DROP SCHEMA IF EXISTS " + scope_.name + WithContent());
    co_return true;
  }
  // The workload `sql` numbers its tables. One that refers to another has the shorter name.
  const SqlResult numbered = co_await primary->Run(
      "SELECT table_name FROM information_schema.tables WHERE table_name LIKE '" + scope_.name +
      "_sql_%' ORDER BY LENGTH(table_name)");
  for (const auto& row : numbered.rows) {
    const std::string name = row.at(0).value_or("").substr(scope_.name.size() + 1);
    if (name.find_first_not_of("_0123456789abcdefghijklmnopqrstuvwxyz") < name.size()) continue;
    co_await primary->Run("DROP TABLE IF EXISTS " + scope_.Table(name));
  }
  co_await primary->Run("DROP TABLE IF EXISTS " + scope_.AllTables());
  if (!scope_.own_schema) co_return true;
  // MariaDB would drop whatever somebody has put into the schema.
  const std::string in_schema = "_schema = '" + scope_.name + "'";
  const auto foreign = co_await SqlColumn(
      *primary, "SELECT table_name FROM information_schema.tables WHERE table" + in_schema +
                    " UNION SELECT routine_name FROM information_schema.routines WHERE routine" +
                    in_schema);
  if (foreign && !foreign->empty()) {
    throw StoreError("not-ours", "it holds " + Join(*foreign) + ", which Cleave did not create");
  }
  co_await primary->Run("DROP SCHEMA IF EXISTS " + scope_.name);
  co_return true;
}

asio::awaitable<bool> RunningSql::ListLeftovers(std::vector<Leftover>* found) {
  const Connection primary = co_await ToPrimary(0);
  const SqlResult names = co_await primary->Run(
      "SELECT schema_name, schema_name FROM information_schema.schemata "
      "WHERE schema_name LIKE 'cleave%' UNION ALL SELECT table_schema, table_name "
      "FROM information_schema.tables WHERE table_name LIKE 'cleave%'");
  for (const auto& row : names.rows) {
    const std::string schema = row.at(0).value_or(""), name = row.at(1).value_or("");
    const SqlScope scope = {ScopeAtStart(name)};
    const bool own_schema = schema == scope.name;
    const auto known = [&](const Leftover& other) {
      return other.scope == scope.name && other.schema == schema;
    };
    const bool ours =
        !scope.name.empty() && (own_schema || std::ranges::count(scope.Tables(), name) > 0);
    if (!ours || std::ranges::any_of(*found, known)) continue;
    Leftover leftover;
    leftover.scope = scope.name;
    leftover.schema = schema;
    leftover.words = own_schema ? "the schema " + schema
                                : "the tables " + scope.name + "_… in the schema " + schema;
    leftover.owner = co_await SqlFact(
        *primary, "SELECT record FROM " + Quoted(schema) + "." + scope.Table("owner"));
    found->push_back(std::move(leftover));
  }
  co_return true;
}

void RunningSql::Adopt(const Leftover& leftover) {
  scope_.own_schema = leftover.schema == scope_.name;
  if (!scope_.own_schema) PlaceIn(leftover.schema);
}

std::string RunningSql::ScopeWords() const {
  return (scope_.own_schema ? "the schema " : "the tables that begin with ") + scope_.name;
}

}  // namespace cleave
