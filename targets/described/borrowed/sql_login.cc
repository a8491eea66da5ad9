// See sql_login.h.
#include "targets/described/borrowed/sql_login.h"

#include "targets/mariadb/clients.h"
#include "targets/mariadb/login.h"
#include "targets/postgres/clients.h"

namespace cleave {

asio::awaitable<std::unique_ptr<SqlConnection>> LogInToBorrowedSql(
    StoreUrl url, std::shared_ptr<AbandonedSessions> abandoned) {
  if (url.scheme == "mysql") {
    const auto login = std::make_shared<MariadbLogin>();
    login->options.emplace("user", url.user);
    login->options.emplace("password", url.password);
    login->options.emplace("database", url.path);
    const MariadbServer server{url.host, url.port, "", std::nullopt, login, abandoned};
    co_return co_await MariadbConnection::Open(server);
  }
  // Otherwise libpq would take these from the caller's variables and files.
  url.parameters.emplace("hostaddr", url.host);
  url.parameters.emplace("sslmode", "prefer");
  url.parameters.emplace("gssencmode", "disable");
  url.parameters.emplace("channel_binding", "prefer");
  if (url.password.empty()) url.password = "none";
  const PostgresServer server{
      .address = "", .isolation = "", .url = url.Text(), .abandoned = abandoned};
  co_return co_await PostgresConnection::Open(server);
}

}  // namespace cleave
