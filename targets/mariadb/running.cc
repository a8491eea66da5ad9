// A running MariaDB, MySQL or Galera cluster.
#include "targets/mariadb/running.h"

#include "targets/mariadb/clients.h"
#include "targets/mariadb/login.h"
#include "targets/mariadb/neighbours.h"
#include "targets/sql/running.h"

namespace cleave {
namespace {

/// The clients rely on these, whatever the server's defaults are.
constexpr const char* kMariadbSession =
    "SET SESSION autocommit = 1, completion_type = 0, default_storage_engine = InnoDB, "
    "innodb_lock_wait_timeout = 1";

class RunningMariadb : public RunningSql {
 public:
  RunningMariadb(const TargetOptions& options, bool galera)
      : RunningSql(options, MariadbStatements()), galera_(galera) {}

  bool ClientsFollowLeader() const override { return !galera_; }

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningSql::Access(node);
    StoreUrl url = urls_[IndexOf(node)];
    access["DATABASE"] = url.path = scope_.name;
    access["URL"] = url.Text();
    access["PORT"] = std::to_string(servers_[IndexOf(node)].port);
    return access;
  }

 private:
  void Configure(StoreUrl& url) override {
    MariadbServer& server = servers_.emplace_back();
    server.login = std::make_shared<MariadbLogin>(ReadMariadbLogin(url));
    server.address = url.host;
    if (url.port != 0) server.port = url.port;
    server.isolation = IsolationOf(options_, "repeatable-read");
    if (galera_) server.sync_wait = std::stoi(options_.Flag("sync-wait", "1"));
  }

  void Moved(size_t server) override {
    servers_[server].address = urls_[server].host;
    if (urls_[server].port != 0) servers_[server].port = urls_[server].port;
  }

  asio::awaitable<Connection> LogIn(size_t server) override {
    Connection connection = co_await MariadbConnection::Open(servers_[server]);
    co_await connection->Run(kMariadbSession);
    co_await EnterScope(*connection);
    co_return connection;
  }

  asio::awaitable<bool> TakesWrites(SqlConnection& connection) override {
    const std::string read_only = co_await AskSql(connection, "SELECT @@read_only");
    co_return read_only == "0" || read_only == "OFF";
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
  }

  asio::awaitable<void> InspectSession(SqlConnection& connection) override {
    if (!galera_) co_await RefuseWritableReplica(connection, &findings_);
  }

  asio::awaitable<std::optional<ConnectionRoom>> ConnectionsLeft(
      SqlConnection& connection) override {
    return MariadbConnectionsLeft(connection);
  }

  asio::awaitable<void> Greet(size_t server) override {
    const Connection connection = co_await LogIn(server);
    version_ = co_await AskSql(*connection, "SELECT VERSION()");
    if (galera_) {
      const std::string on = co_await AskSql(*connection, "SELECT @@global.wsrep_on");
      if (on != "1" && on != "ON") throw std::runtime_error("it is no member of a Galera cluster");
      co_return;
    }
    const bool writable = co_await TakesWrites(*connection);
    if (!writable) co_return;
    if (!HasOneUrlForAll() && ++writable_ > 1) {
      throw StoreRefused(
          "another server takes writes, too, and writes to a replica would stop its replication: "
          "set read_only on replicas, name only the primary, or use the target galera");
    }
    co_await RefuseWritableReplica(*connection, &findings_);
  }

  const bool galera_;
  std::vector<MariadbServer> servers_;
  int writable_ = 0;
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
