// A running PostgreSQL. libpq gets the URL, and reads its own variables and files.
#include "targets/postgres/running.h"

#include "harness/base/environment.h"
#include "harness/run/logins/secrets.h"
#include "targets/postgres/access.h"
#include "targets/postgres/clients.h"
#include "targets/postgres/neighbours.h"
#include "targets/sql/running.h"

namespace cleave {
namespace {

class RunningPostgres : public RunningSql {
 public:
  explicit RunningPostgres(const TargetOptions& options)
      : RunningSql(options, PostgresStatements()) {}

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningSql::Access(node);
    AddPostgresAccess(ParseStoreUrls(access.at("URL")).front(), &access);
    return access;
  }

 private:
  std::string WithContent() const override { return " CASCADE"; }

  void Configure(StoreUrl& url) override {
    url.scheme = "postgresql";
    // Each host is a node, also a standby. Cleave finds the primary itself.
    url.parameters.erase("target_session_attrs");
    AddSecret(EnvironmentVariable("PGPASSWORD"));
  }

  asio::awaitable<Connection> LogIn(size_t index) override {
    return LogInWith(index, IsolationOf(options_, "read-committed"));
  }

  asio::awaitable<Connection> LogInToReplica(size_t index) override {
    const std::string level = IsolationOf(options_, "read-committed");
    return LogInWith(index, level == "serializable" ? kIsolationOfStandbys : level);
  }

  asio::awaitable<Connection> LogInWith(size_t index, std::string isolation) {
    PostgresServer server;
    server.url = urls_[index].Text();
    server.isolation = std::move(isolation);
    co_return co_await PostgresConnection::Open(server);
  }

  asio::awaitable<bool> TakesWrites(SqlConnection& connection) override {
    const std::string read_only = co_await AskSql(connection, "SHOW transaction_read_only");
    co_return read_only == "off";
  }

  asio::awaitable<void> Greet(size_t server) override {
    const Connection connection = co_await LogIn(server);
    version_ = co_await AskSql(*connection, "SHOW server_version");
  }

  asio::awaitable<void> InspectPrimary(SqlConnection& connection) override {
    const PostgresPlaces places =
        co_await InspectPostgres(connection, OwnParameter("schema"), &findings_);
    places_.new_schema = places.new_schema;
    places_.existing_schema = places.existing_schema;
    const bool pooled = co_await IsPooled(connection);
    if (pooled) findings_.Notice("share a pooler's connections with its other clients");
  }

  asio::awaitable<void> InspectFirstTable(SqlConnection& connection) override {
    return RefusePublishedTable(connection, scope_.name, &findings_);
  }

  asio::awaitable<std::optional<ConnectionRoom>> ConnectionsLeft(
      SqlConnection& connection) override {
    const bool pooled = co_await IsPooled(connection);
    if (pooled) co_return std::nullopt;  // Its idle connections would count as taken.
    co_return co_await PostgresConnectionsLeft(connection);
  }

  static asio::awaitable<bool> IsPooled(SqlConnection& connection) {
    const std::string process = co_await SqlFact(connection, "SELECT pg_backend_pid()");
    const int announced = dynamic_cast<PostgresConnection&>(connection).AnnouncedProcess();
    co_return !process.empty() && process != std::to_string(announced);
  }

  std::string Quoted(const std::string& schema) const override {
    return QuotedSqlName(schema, '"');
  }
  void PlaceIn(const std::string& schema) override { scope_.schema = Quoted(schema); }
};

}  // namespace

ConnectInfo PostgresConnect() {
  return {
      .make =
          [](const TargetOptions& options) { return std::make_unique<RunningPostgres>(options); },
      .schemes = {"postgresql", "postgres"},
      .flags = {"isolation"},
      .writes = kSqlWrites,
      .needs_bootstrap = SafetyAnswer::No()};
}

}  // namespace cleave
