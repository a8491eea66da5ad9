// A running PostgreSQL. libpq gets the URL, and reads its own variables and files.
#include "targets/postgres/running.h"

#include "harness/base/environment.h"
#include "harness/run/secrets.h"
#include "targets/postgres/clients.h"
#include "targets/sql/running.h"

namespace cleave {
namespace {

class RunningPostgres : public RunningSql {
 public:
  explicit RunningPostgres(const TargetOptions& options)
      : RunningSql(options, PostgresStatements()) {}

 private:
  void Configure(StoreUrl& url) override {
    url.scheme = "postgresql";
    // Each host is a node, also a standby. Cleave finds the primary itself.
    url.parameters.erase("target_session_attrs");
    AddSecret(EnvironmentVariable("PGPASSWORD"));
  }

  asio::awaitable<Connection> LogIn(size_t index) override {
    PostgresServer server;
    server.url = urls_[index].Text();
    server.isolation = IsolationOf(options_, "read-committed");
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
};

}  // namespace

ConnectInfo PostgresConnect() {
  return {
      .make =
          [](const TargetOptions& options) { return std::make_unique<RunningPostgres>(options); },
      .schemes = {"postgresql", "postgres"},
      .flags = {"isolation"},
      .writes = kSqlWrites};
}

}  // namespace cleave
