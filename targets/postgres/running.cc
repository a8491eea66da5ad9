// A running PostgreSQL. libpq gets the URL, and reads its own variables and files.
#include "targets/sql/running.h"

#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/record/logins/secrets.h"
#include "targets/postgres/access.h"
#include "targets/postgres/clients.h"
#include "targets/postgres/harm.h"
#include "targets/postgres/neighbours.h"
#include "targets/postgres/postgres_target.h"

namespace cleave {
namespace {

/// A pooler passes on the name of the application.
constexpr const char* kBusyPostgresSessions =
    "SELECT count(*) FROM pg_stat_activity WHERE state = 'active' AND usename = session_user "
    "AND application_name = current_setting('application_name')";

class RunningPostgres : public RunningSql {
 public:
  explicit RunningPostgres(const TargetOptions& options)
      : RunningSql(options, PostgresStatements()) {}

  std::map<std::string, std::string> Access(const Node& node) const override {
    std::map<std::string, std::string> access = RunningSql::Access(node);
    AddAccessOfUrl(ParseStoreUrls(access.at("URL")).front(), &access);
    return access;
  }

  bool TellsHarm() const override { return true; }
  std::string RiskOf(Upset upset) const override {
    if (upset != Upset::kFailover) return "a crash loses unlogged tables and asynchronous commits";
    return "without pg_rewind, which Patroni does not use by default, the old primary STAYS BROKEN "
           "until you rebuild it. The new primary has no rows of unlogged tables";
  }

 private:
  asio::awaitable<StoreHarm> HarmTo(size_t server, Upset upset) override {
    const PostgresLogIn log_in = [this, server](std::string database) {
      StoreUrl url = urls_[server];
      url.parameters.erase("dbname");
      url.path = std::move(database);
      return LogInAt(url.Text());
    };
    const Connection connection = co_await LogInToCheck(server);
    co_return co_await HarmToPostgres(*connection, log_in, upset);
  }

  static asio::awaitable<Connection> LogInAt(std::string url) {
    PostgresServer server;
    server.url = std::move(url);
    co_return co_await PostgresConnection::Open(server);
  }

  static void AddAccessOfUrl(StoreUrl url, std::map<std::string, std::string>* access) {
    url.parameters["options"] = url.Parameter("options", "PGOPTIONS");
    AddPostgresAccess(std::move(url), access);
  }

  const char* IdentityQuery() const override {
    return "SELECT extract(epoch FROM pg_postmaster_start_time())";
  }

  /// A standby that cannot follow its primary still answers queries.
  asio::awaitable<bool> Replicates(size_t server) override {
    const SqlLogin login = {true};
    const Connection connection = co_await LogIn(server, login);
    const bool writable = co_await TakesWrites(*connection);
    if (writable) co_return false;
    const SqlReply receivers =
        co_await AskServer(*connection, "SELECT count(*) FROM pg_stat_wal_receiver");
    co_return receivers.Number() != 0;
  }

  std::string WithContent() const override { return " CASCADE"; }

  void Configure(StoreUrl& url) override {
    url.scheme = "postgresql";
    // Each host is a node, also a standby. Cleave finds the primary itself.
    url.parameters.erase("target_session_attrs");
    AddSecret(EnvironmentVariable("PGPASSWORD"));
  }

  asio::awaitable<Connection> LogIn(size_t index, SqlLogin login) override {
    PostgresServer server;
    server.url = urls_[index].Text();
    server.isolation = IsolationOf(options_, "read-committed");
    if (login.to_replica && server.isolation == "serializable") {
      server.isolation = kIsolationOfStandbys;
    }
    server.abandoned = login.abandoned;
    co_return co_await PostgresConnection::Open(server);
  }

  asio::awaitable<SafetyAnswer> IsReadOnly(SqlConnection& connection) override {
    const SqlReply read_only = co_await AskServer(connection, "SHOW transaction_read_only");
    co_return read_only.IsOn();
  }

  asio::awaitable<void> Greet(size_t server) override {
    const Connection connection = co_await LogInToCheck(server);
    const auto& session = dynamic_cast<const PostgresConnection&>(*connection);
    findings_.Notice(LoginWords(session.AskedUser(), session.Tls()));
    version_ = co_await AskSql(*connection, "SHOW server_version");
    if (options_.empty) co_await ReadBackForOwnClient(server);
  }

  /// A workload's client gets its schema and its level only from the `options` of its URL.
  asio::awaitable<void> ReadBackForOwnClient(size_t index) {
    const std::string level = IsolationOf(options_, "");
    std::map<std::string, std::string> access;
    access["SCHEMA"] = scope_.name;
    access["ISOLATION"] = level;
    AddAccessOfUrl(urls_[index], &access);
    PostgresServer server;
    server.url = access.at("URL");
    Connection connection;
    try {
      connection = co_await PostgresConnection::Open(server);
    } catch (const StoreError& error) {
      if (!std::string(error.what()).contains("startup parameter")) throw;
      throw StoreRefused(
          Format("the workload's client could not set its schema: {}\n"
                 "  connect to the server itself",
                 error.what()));
    }
    // Only SHOW works on a standby whose transactions would be serializable.
    const SqlReply path = co_await AskServer(*connection, "SHOW search_path");
    RequireSetting("search_path", scope_.name, path);
    const SqlReply shown = co_await AskServer(*connection, "SHOW default_transaction_isolation");
    RequireIsolation(level, shown);
  }

  /// Reads back what the user's own `options` and each BEGIN ask for.
  asio::awaitable<void> ReadBack(SqlConnection& connection) {
    const auto& postgres = dynamic_cast<PostgresConnection&>(connection);
    const std::map<std::string, std::string> asked = SettingsInOptions(postgres.AskedOptions());
    const SqlReply role = co_await AskServer(connection, "SELECT current_user");
    if (asked.contains("role") && asked.at("role") != "none") {
      RequireSetting("role", asked.at("role"), role);
    } else if (findings_.Holds(
                   LacksSetting("role", postgres.AskedUser(), role),
                   {"sessions have the role of the login", "they may have more rights"})) {
      findings_.Notice(Format("work as the role {}", role.Value().value_or("")));
    }
    if (asked.contains("search_path") && OwnParameter("schema").empty()) {
      const SqlReply path = co_await AskServer(connection, "SHOW search_path");
      const SafetyAnswer lacks = LacksSetting("search_path", asked.at("search_path"), path);
      // A new schema does not depend on the path.
      if (lacks.kind() != SafetyAnswer::Kind::kNo) places_.existing_schema = false;
      if (!places_.new_schema) RequireSetting("search_path", asked.at("search_path"), path);
    }
    // These clients send single statements, so they also work where a pooler forbids BEGIN.
    const std::string& type = options_.interface;
    if (options_.empty || type == "register" || type == "set" || type == "counter") co_return;
    co_await connection.Run("BEGIN READ ONLY");
    const SqlReply level = co_await AskServer(connection, "SHOW transaction_isolation");
    co_await connection.Run("ROLLBACK");
    RequireIsolation(IsolationOf(options_, "read-committed"), level);
  }

  asio::awaitable<void> InspectPrimary(SqlConnection& connection) override {
    const PostgresPlaces places =
        co_await InspectPostgres(connection, OwnParameter("schema"), &findings_);
    places_.new_schema = places.new_schema;
    places_.existing_schema = places.existing_schema;
    co_await ReadBack(connection);
    const SafetyAnswer pooled = co_await IsPooled(connection);
    if (findings_.Holds(pooled, {"the address is that of a pooler",
                                 "its other clients may have to wait for connections"})) {
      findings_.Notice("share a pooler's connections with its other clients");
    }
  }

  asio::awaitable<void> InspectFirstTable(SqlConnection& connection) override {
    return RefusePublishedTable(connection, scope_.name, &findings_);
  }

  asio::awaitable<ConnectionRoom> ConnectionsLeft(SqlConnection& connection) override {
    const SafetyAnswer pooled = co_await IsPooled(connection);
    if (pooled.kind() == SafetyAnswer::Kind::kNo) {
      co_return co_await PostgresConnectionsLeft(connection);
    }
    // A pooler's idle connections would count as taken. The trial of connections finds its limit.
    ConnectionRoom room;
    room.limited = pooled.kind() == SafetyAnswer::Kind::kYes ? SafetyAnswer::No() : pooled;
    co_return room;
  }

  asio::awaitable<int64_t> BusySessions(SqlConnection& connection) override {
    const SqlReply busy = co_await AskServer(connection, kBusyPostgresSessions);
    co_return busy.Number().value_or(0);
  }

  static asio::awaitable<SafetyAnswer> IsPooled(SqlConnection& connection) {
    const SqlReply process = co_await AskServer(connection, "SELECT pg_backend_pid()");
    if (!process.Number()) co_return process.CannotTell();
    const int announced = dynamic_cast<PostgresConnection&>(connection).AnnouncedProcess();
    co_return SafetyAnswer::Of(process.Number() != announced);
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
