// See running.h.
#include "targets/sql/running.h"

#include <algorithm>

#include "harness/base/format.h"
#include "harness/base/text.h"
#include "targets/common/client_parts.h"
#include "targets/common/served_by.h"

namespace cleave {
namespace {

constexpr const char* kRiskOfDroppedSetting =
    "the run could use other tables or rights than you expect, or blame the store wrongly";
/// For a server that does not tell its limit of connections.
constexpr int64_t kAbandonedInDoubt = 10;

/// "REPEATABLE-READ" and "repeatable read" have one rank. -1 for an unknown level.
int RankOfIsolation(std::string level) {
  const std::vector<std::string> levels = {"read uncommitted", "read committed", "repeatable read",
                                           "serializable"};
  level = WithReplaced(Lowercase(level), '-', ' ');
  const auto found = std::ranges::find(levels, level);
  return found == levels.end() ? -1 : static_cast<int>(found - levels.begin());
}

}  // namespace

asio::awaitable<std::string> RunningSql::AskSql(SqlConnection& connection, std::string sql) {
  const SqlResult result = co_await connection.Run(std::move(sql));
  co_return result.rows.at(0).at(0).value_or("");
}

SafetyAnswer RunningSql::LacksSetting(const std::string& name, const std::string& wanted,
                                      const SqlReply& shown) {
  const std::optional<std::string> value = shown.Value();
  if (!value) return shown.CannotTell();
  if (*value == wanted) return SafetyAnswer::No();
  return SafetyAnswer::Yes(
      Format("a session asks for the {} {}, and gets {}", name, wanted, *value));
}

void RunningSql::RequireSetting(const std::string& name, const std::string& wanted,
                                const SqlReply& shown) {
  const SafetyAnswer lacks = LacksSetting(name, wanted, shown);
  if (findings_.Holds(lacks, {Format("sessions get their {}", name), kRiskOfDroppedSetting})) {
    throw StoreRefused(lacks.why() + kDroppedByPooler);
  }
}

void RunningSql::RequireIsolation(const std::string& wanted, const SqlReply& shown) {
  const std::string level = shown.Value().value_or("");
  if (RankOfIsolation(level) == RankOfIsolation(wanted)) return;
  if (RankOfIsolation(level) > RankOfIsolation(wanted)) {
    return findings_.Notice(
        Format("run at the level {}, which the server gives for {}", level, wanted));
  }
  const bool known = RankOfIsolation(level) >= 0;
  RequireSetting("isolation level", wanted,
                 known || level.empty() ? shown : SqlReply(SqlReply::Rows()));
}

asio::awaitable<bool> RunningSql::TakesWrites(SqlConnection& connection) {
  const SafetyAnswer read_only = co_await IsReadOnly(connection);
  if (read_only.kind() == SafetyAnswer::Kind::kCannotTell) {
    throw StoreError("no-role",
                     Format("cannot tell whether the server is read-only: {}", read_only.why()),
                     true);
  }
  co_return read_only.kind() == SafetyAnswer::Kind::kNo;
}

asio::awaitable<bool> RunningSql::HasRole(size_t server, SqlLogin login, Connection* connection) {
  connection->reset();
  *connection = co_await LogIn(server, login);
  const bool writable = co_await TakesWrites(**connection);
  if (login.to_replica) co_return !writable;
  // A replica that a fault has restarted may have forgotten that it was read-only.
  if (writable && has_clients_ && urls_.size() > 1) co_await RequirePrimary(**connection);
  co_return writable;
}

asio::awaitable<RunningSql::Connection> RunningSql::ToServer(size_t own, SqlLogin login) {
  if (!ClientsFollowLeader() && !login.to_replica) {
    RequirePresent(own);
    co_return co_await WithoutEffect(LogIn(own, login));
  }
  Connection connection;
  const Fits fits = [&](size_t server) {
    if (login.found != nullptr) *login.found = server;
    return HasRole(server, login, &connection);
  };
  asio::awaitable<void> search = login.to_replica ? FindReplica(own, fits) : FindPrimary(own, fits);
  co_await std::move(search);
  co_return connection;
}

/// The session of a client that gave up may hang in the server for long. Without the check, clients
/// that connect again and again would fill the server.
asio::awaitable<void> RunningSql::OpenForClient(size_t own, SqlLogin login,
                                                Connection& connection) {
  Connection opened = co_await ToServer(own, login);
  if (!MainPhaseEnded()) {
    const int64_t busy = co_await BusySessions(*opened);
    abandoned_->RequireFewerThanLimit(busy - options_.clients);
  }
  // The look has told the user if the server hides its limits.
  const ConnectionRoom room = co_await ConnectionsLeft(*opened);
  if (room.limited.kind() == SafetyAnswer::Kind::kYes && room.left < ConnectionsToLeave()) {
    throw StoreError(
        "too-many-connections",
        Format(
            "Cleave leaves the last connections of {} to others; a lower --concurrency needs fewer",
            room.limit),
        true);
  }
  connection = InSqlScope(scope_, std::move(opened));
}

/// A pooler may hand a connection to another server at any time, so the question is repeated.
asio::awaitable<void> RunningSql::ConnectClient(size_t own, bool replica, Connection& connection,
                                                Served* served) {
  constexpr std::chrono::milliseconds kAskAgain{250};
  if (!connection) {
    *served = Served{own};
    const SqlLogin login = {replica, abandoned_, &served->server};
    co_await OpenForClient(own, login, connection);
  }
  const auto now = std::chrono::steady_clock::now();
  if (!NeedsIdentities() || now < served->asked + kAskAgain) co_return;
  served->asked = now;
  const SqlReply identity = co_await AskServer(*connection, IdentityQuery());
  served->identity = identity.Value().value_or("");
}

std::unique_ptr<Client> RunningSql::Open(Node& node, int32_t) {
  has_clients_ = true;
  const auto client = [this, own = IndexOf(node)](bool replica) {
    const auto served = std::make_shared<Served>();
    const auto connect = [this, own, replica, served](Connection& connection) {
      return ConnectClient(own, replica, connection, served.get());
    };
    return std::make_unique<ServedByClient>(
        MakeSqlClient(options_.interface, {statements_, connect}),
        [this, served] { return NodeBehind(served->server, served->identity); });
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

bool RunningSql::AfterClients() {
  abandoned_->Forget();  // Sessions that never end must not keep out the final reads.
  return RunningStore::AfterClients();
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
    const SqlLogin login = {true};
    const Connection replica = co_await ToServer(server, login);
    co_await RequireConnectionsOf(*replica);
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
  co_await RequireConnectionsOf(*primary);
}

asio::awaitable<void> RunningSql::RequireConnectionsOf(SqlConnection& connection) {
  const ConnectionRoom room = co_await ConnectionsLeft(connection);
  RequireConnections(room);
  const bool known = room.limited.kind() == SafetyAnswer::Kind::kYes;
  const int64_t limit = known ? std::max<int64_t>(room.left / 4, 2) : kAbandonedInDoubt;
  abandoned_->SetLimit(std::min(abandoned_->limit(), limit));
}

asio::awaitable<std::shared_ptr<void>> RunningSql::HoldConnection(size_t server) {
  Connection primary = co_await ToPrimary(server);
  co_await InspectSession(*primary);
  co_return std::shared_ptr<void>(std::move(primary));
}

std::string RunningSql::CreateMark() const {
  return Format("CREATE TABLE {} (id INT PRIMARY KEY)", scope_.Table("run"));
}

asio::awaitable<void> RunningSql::Claim() {
  const Connection primary = co_await ToPrimary(0);
  try {
    scope_.own_schema = places_.new_schema;
    if (scope_.own_schema) {
      // MariaDB may permit CREATE without DROP. This finds out before anything exists.
      co_await primary->Run(Format("DROP TABLE IF EXISTS {}", scope_.Table("run")));
      co_await primary->Run(Format("CREATE SCHEMA {}", scope_.name));
      co_return;
    }
  } catch (const StoreError& error) {
    if (!error.definite || !places_.existing_schema) throw;
    scope_.own_schema = false;
  }
  co_await primary->Run(Format("DROP TABLE IF EXISTS {}", scope_.Table("run")));
  co_await primary->Run(CreateMark());
}

asio::awaitable<void> RunningSql::Furnish() {
  Connection primary = co_await ToPrimary(0);
  if (scope_.own_schema) co_await primary->Run(CreateMark());
  co_await InspectFirstTable(*primary);
  const std::string owner = scope_.Table("owner");
  const std::vector<std::string> record(1, OwnerRecord(options_.time_limit));
  co_await primary->Run(Format("CREATE TABLE {} (id INT PRIMARY KEY, record TEXT)", owner));
  co_await primary->Run(Format("INSERT INTO {} VALUES (1, $1)", owner), record);
  if (options_.empty) co_return;
  const Connection scoped = InSqlScope(scope_, std::move(primary));
  co_await MakeSqlTables(*scoped, statements_, options_.interface);
}

asio::awaitable<bool> RunningSql::SeesScope(size_t server) {
  const Connection connection = co_await LogInToCheck(server);
  try {
    co_await connection->Run(Format("SELECT id FROM {}", scope_.Table("run")));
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
  const SqlLogin login;
  const bool primary = co_await HasRole(server, login, &connection);
  if (tells_identities_) {
    const SqlReply identity = co_await AskServer(*connection, IdentityQuery());
    if (identity.Value()) NoteIdentity(server, identity.Value().value_or(""));
  }
  co_return primary ? 1 : 0;
}

/// CASCADE would also drop a view that somebody has made of these tables.
asio::awaitable<bool> RunningSql::Remove(size_t server) {
  const Connection primary = co_await ToPrimary(server);
  if (options_.empty && scope_.own_schema) {  // The workload has made what is in it.
    co_await primary->Run(Format("DROP SCHEMA IF EXISTS {}{}", scope_.name, WithContent()));
    co_return true;
  }
  // The workload `sql` numbers its tables. One that refers to another has the shorter name.
  const SqlResult numbered =
      co_await primary->Run(Format("SELECT table_name FROM information_schema.tables WHERE "
                                   "table_name LIKE '{}_sql_%' ORDER BY LENGTH(table_name)",
                                   scope_.name));
  for (const auto& row : numbered.rows) {
    const std::string name = row.at(0).value_or("").substr(scope_.name.size() + 1);
    if (name.find_first_not_of("_0123456789abcdefghijklmnopqrstuvwxyz") < name.size()) continue;
    co_await primary->Run(Format("DROP TABLE IF EXISTS {}", scope_.Table(name)));
  }
  co_await primary->Run(Format("DROP TABLE IF EXISTS {}", scope_.AllTables()));
  if (!scope_.own_schema) co_return true;
  // MariaDB would drop whatever somebody has put into the schema.
  const std::string in_schema = Format("_schema = '{}'", scope_.name);
  const SqlReply content = co_await AskServer(
      *primary, Format("SELECT table_name FROM information_schema.tables WHERE table{} UNION "
                       "SELECT routine_name FROM information_schema.routines WHERE routine{}",
                       in_schema, in_schema));
  const SafetyAnswer foreign = content.HasNames();
  switch (foreign.kind()) {
    case SafetyAnswer::Kind::kYes:
      throw StoreError("not-ours",
                       Format("it holds {}, which Cleave did not create", foreign.why()));
    case SafetyAnswer::Kind::kCannotTell:
      throw StoreError("not-ours",
                       Format("it may hold what Cleave did not create: {}", foreign.why()));
    case SafetyAnswer::Kind::kNo: break;
  }
  co_await primary->Run(Format("DROP SCHEMA IF EXISTS {}", scope_.name));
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
        !scope.name.empty() && (own_schema || std::ranges::contains(scope.Tables(), name));
    if (!ours || std::ranges::any_of(*found, known)) continue;
    Leftover leftover;
    leftover.scope = scope.name;
    leftover.schema = schema;
    leftover.words = own_schema ? Format("the schema {}", schema)
                                : Format("the tables {}_… in the schema {}", scope.name, schema);
    const SqlReply owner = co_await AskServer(
        *primary, Format("SELECT record FROM {}.{}", Quoted(schema), scope.Table("owner")));
    leftover.owner = owner.Value().value_or("");  // A run without a record counts as alive.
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
