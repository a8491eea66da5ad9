// A running MariaDB, MySQL or Galera cluster.
#include "targets/sql/running.h"

#include <strings.h>

#include <utility>

#include "harness/base/format.h"
#include "targets/connect/login_words.h"
#include "targets/connect/time_limits.h"
#include "targets/mariadb/clients.h"
#include "targets/mariadb/harm.h"
#include "targets/mariadb/login.h"
#include "targets/mariadb/login_pace.h"
#include "targets/mariadb/mariadb_target.h"
#include "targets/mariadb/neighbours.h"
#include "targets/mariadb/replica.h"

namespace cleave {
namespace {

/// The clients rely on these, whatever the server's defaults are.
constexpr const char* kMariadbSession =
    "SET SESSION autocommit = 1, completion_type = 0, default_storage_engine = InnoDB, "
    "innodb_lock_wait_timeout = 1";
/// Aurora's readers have only the second.
constexpr const char* kReadOnlyVariables =
    "SHOW VARIABLES WHERE Variable_name IN ('read_only', 'innodb_read_only')";
constexpr const char* kSessionVariables =
    "SHOW VARIABLES WHERE Variable_name IN ('autocommit', 'transaction_isolation', 'tx_isolation')";

/// The variable got a new name with MySQL 8 and MariaDB 11.
SqlReply IsolationVariable(const SqlReply& variables) {
  const SqlReply level = variables.Variable("transaction_isolation");
  return level.Unknown() ? variables.Variable("tx_isolation") : level;
}

TlsLevel LevelOfTls(MariadbLogin::Tls tls) {
  switch (tls) {
    case MariadbLogin::Tls::kDisabled: return TlsLevel::kNone;
    case MariadbLogin::Tls::kPreferred: return TlsLevel::kIfOffered;
    case MariadbLogin::Tls::kRequired: return TlsLevel::kUnverified;
    case MariadbLogin::Tls::kVerifyCa: return TlsLevel::kAuthority;
    case MariadbLogin::Tls::kVerifyIdentity: break;
  }
  return TlsLevel::kVerified;
}

class RunningMariadb : public RunningSql {
 public:
  RunningMariadb(const TargetOptions& options, bool galera)
      : RunningSql(options, MariadbStatements()), galera_(galera) {}

  bool ClientsFollowLeader() const override { return !galera_; }
  const char* IdentityQuery() const override { return "SELECT CONCAT(@@hostname, @@server_id)"; }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningSql::Access(node);
    StoreUrl url = urls_[IndexOf(node)];
    access["DATABASE"] = url.path = scope_.name;
    access["URL"] = url.Text();
    access["PORT"] = std::to_string(servers_[IndexOf(node)].port);
    return access;
  }

  bool AfterClients() override {
    for (auto& [name, pace] : paces_) pace.ShortenPause();
    return RunningSql::AfterClients();
  }

  bool TellsHarm() const override { return true; }
  std::string RiskOf(Upset upset) const override {
    if (upset != Upset::kFailover) {
      return "a restart empties MEMORY tables, and a crash can damage MyISAM tables";
    }
    if (galera_) return "";
    return "an old primary with transactions that the new one lacks STAYS BROKEN until you rebuild "
           "it";
  }

 private:
  asio::awaitable<StoreHarm> HarmTo(size_t server, Upset upset) override {
    StoreHarm harm;
    if (upset == Upset::kFailover) {
      if (urls_.size() == 1) co_return harm;
      harm.answer = SafetyAnswer::CannotTell("the server does not show what its manager does");
      co_return harm;
    }
    const Connection connection = co_await LogInToCheck(server);
    co_return co_await HarmOfEndToMariadb(*connection, upset);
  }

  void Configure(StoreUrl& url) override {
    MariadbServer& server = servers_.emplace_back();
    server.login = std::make_shared<MariadbLogin>(ReadMariadbLogin(url));
    server.address = url.host;
    if (url.port != 0) server.port = url.port;
    // `cleave heal` has no clients, and must also work where a level is refused.
    server.isolation = options_.clients == 0 ? "" : IsolationOf(options_, "repeatable-read");
    if (galera_) server.sync_wait = std::stoi(options_.Flag("sync-wait", "1"));
  }

  void Moved(size_t server) override {
    servers_[server].address = urls_[server].host;
    if (urls_[server].port != 0) servers_[server].port = urls_[server].port;
  }

  asio::awaitable<Connection> LogIn(size_t index, SqlLogin login) override {
    MariadbServer server = servers_[index];
    server.abandoned = login.abandoned;
    Connection connection = co_await OpenAtPace(server);
    co_await connection->Run(kMariadbSession);
    co_await EnterScope(*connection);
    co_return connection;
  }

  asio::awaitable<Connection> OpenAtPace(MariadbServer server) {
    using End = LoginPace::End;
    LoginPace& pace = paces_[server.Name()];
    while (pace.Crowded()) co_await SpareTheStore(std::chrono::milliseconds(5));
    const LoginPace::Time now = std::chrono::steady_clock::now();
    if (pace.Pauses(now)) {
      throw StoreError("backing-off",
                       "Cleave pauses after interrupted logins, so that the server does not block "
                       "this machine (max_connect_errors)",
                       true);
    }
    pace.Begin(now);
    try {
      Connection connection = co_await MariadbConnection::Open(std::move(server));
      pace.Finish(End::kLoggedIn);
      co_return connection;
    } catch (const StoreError& error) {
      pace.Finish(error.definite ? End::kRefused : End::kInterrupted);
      throw;
    } catch (const std::exception&) {  // It was cancelled.
      pace.Finish(End::kInterrupted);
      throw;
    }
  }

  asio::awaitable<SafetyAnswer> IsReadOnly(SqlConnection& connection) override {
    const SqlReply variables = co_await AskServer(connection, kReadOnlyVariables);
    const SafetyAnswer server = variables.Variable("read_only").IsOn();
    const SqlReply engine = variables.Variable("innodb_read_only");
    co_return server.kind() != SafetyAnswer::Kind::kNo || engine.Unknown() ? server : engine.IsOn();
  }

  asio::awaitable<void> RequirePrimary(SqlConnection& connection) override {
    if (galera_ || findings_.Allows(Hazard::kReplica)) co_return;
    // If this account cannot tell, the look has told the user.
    const SafetyAnswer replica = co_await AppliesReplication(connection);
    if (replica.kind() != SafetyAnswer::Kind::kYes) co_return;
    throw StoreError("no-primary", Format("a server takes writes, but {}", replica.why()), true);
  }

  /// Filters of replication judge a statement by the session's database, and a row by its table's.
  /// If the two differ, a replica may get a row without the table, and then it stops.
  asio::awaitable<void> EnterScope(SqlConnection& connection) {
    const std::string& database = scope_.own_schema ? scope_.name : database_;
    if (database.empty()) co_return;
    try {
      co_await connection.Run("USE " + Quoted(database));
    } catch (const StoreError& error) {
      // Statements name the run's own schema, so they change nothing while it is missing.
      if (!scope_.own_schema || error.symbol != "no-such-database") throw;
    }
  }

  std::string Quoted(const std::string& schema) const override {
    return QuotedSqlName(schema, '`');
  }
  /// Statements do not name it, because replicate-rewrite-db renames only the session's database.
  void PlaceIn(const std::string& schema) override { database_ = schema; }

  asio::awaitable<void> InspectPrimary(SqlConnection& connection) override {
    const bool logs_new_schema = co_await InspectMariadb(connection, options_, &findings_);
    if (!logs_new_schema) places_.new_schema = false;
    if (options_.empty) co_return;
    const SqlReply variables = co_await AskServer(connection, kSessionVariables);
    RequireIsolation(IsolationOf(options_, "repeatable-read"), IsolationVariable(variables));
    RequireSetting("autocommit", "ON", variables.Variable("autocommit"));
    if (!database_.empty()) co_await RequireDatabase(connection, database_);
  }

  asio::awaitable<void> RequireDatabase(SqlConnection& connection, std::string database) {
    // With lower_case_table_names the server changes the name's case.
    const SqlReply shown = co_await AskServer(connection, "SELECT COALESCE(DATABASE(), 'none')");
    if (strcasecmp(shown.Value().value_or("").c_str(), database.c_str()) == 0) co_return;
    RequireSetting("database", database, shown);
  }

  /// A workload's client names the run's schema in its login, so that must exist by now.
  asio::awaitable<void> InspectFirstTable(SqlConnection&) override {
    if (!options_.empty) co_return;
    MariadbServer server = servers_[primary_];
    const auto login = std::make_shared<MariadbLogin>(*server.login);
    login->options["database"] = scope_.name;
    server.login = login;
    const Connection connection = co_await OpenAtPace(server);
    co_await RequireDatabase(*connection, scope_.name);
  }

  /// Nothing but a statement sets the level of a workload's client.
  asio::awaitable<void> NoticeDefaultIsolation(MariadbServer server) {
    const std::string wanted = std::exchange(server.isolation, "");
    const Connection connection = co_await OpenAtPace(server);
    const SqlReply variables = co_await AskServer(*connection, kSessionVariables);
    findings_.Notice(
        Format("leave it to the workload's client to set the level {}; its sessions begin with {}",
               wanted, IsolationVariable(variables).Value().value_or("an unknown level")));
  }

  asio::awaitable<void> InspectSession(SqlConnection& connection) override {
    if (!galera_) co_await RefuseWritableReplica(connection, &findings_);
  }

  asio::awaitable<ConnectionRoom> ConnectionsLeft(SqlConnection& connection) override {
    return MariadbConnectionsLeft(connection);
  }

  asio::awaitable<void> Greet(size_t server) override {
    const MariadbLogin& login = *servers_[server].login;
    const char* const user = login.Option("user");
    findings_.Notice(LoginWords(user != nullptr ? user : "your Unix user", LevelOfTls(login.tls)));
    const Connection connection = co_await LogInToCheck(server);
    version_ = co_await AskSql(*connection, "SELECT VERSION()");
    const int64_t limit = co_await InterruptedLoginLimit(*connection, options_, &findings_);
    paces_[servers_[server].Name()].SetLimit(limit);
    if (options_.empty) co_await NoticeDefaultIsolation(servers_[server]);
    if (galera_) {
      const std::string on = co_await AskSql(*connection, "SELECT @@global.wsrep_on");
      if (on != "1" && on != "ON") throw std::runtime_error("it is no member of a Galera cluster");
      co_return;
    }
    const bool writable = co_await TakesWrites(*connection);
    if (!writable) co_return;
    primary_ = server;
    if (!HasOneUrlForAll() && ++writable_ > 1) {
      throw StoreRefused(
          "another server takes writes, too, and writes to a replica would stop its replication: "
          "set read_only on replicas, name only the primary, or use the target galera");
    }
    co_await RefuseWritableReplica(*connection, &findings_);
  }

  const bool galera_;
  std::vector<MariadbServer> servers_;
  std::map<std::string, LoginPace> paces_;  // by MariadbServer::Name
  int writable_ = 0;
  size_t primary_ = 0;    // at the look
  std::string database_;  // of the tables; "": the run's own, or that of the login
};

ConnectInfo MariadbConnectOf(bool galera) {
  const auto make = [galera](const TargetOptions& options) {
    return std::make_unique<RunningMariadb>(options, galera);
  };
  return {.make = make,
          .schemes = {"mysql", "mariadb"},
          .flags = {"isolation", "sync-wait"},
          .writes = kSqlWrites,
          .needs_bootstrap =
              galera ? SafetyAnswer::Yes("after a full stop, you must bootstrap one Galera member")
                     : SafetyAnswer::CannotTell("it may run Galera or Group Replication")};
}

}  // namespace

ConnectInfo MariadbConnect() { return MariadbConnectOf(false); }
ConnectInfo GaleraConnect() { return MariadbConnectOf(true); }

}  // namespace cleave
