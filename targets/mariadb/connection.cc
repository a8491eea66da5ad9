// See connection.h. The library reads and writes on a stack of its own, and leaves that stack when
// it would block. Only the waiting happens here, so that every wait can be cancelled.
#include "targets/mariadb/connection.h"

#include <errmsg.h>
#include <fcntl.h>
#include <mysql.h>
#include <poll.h>
#include <sys/socket.h>

#include <cerrno>
#include <new>
#include <utility>

#include "targets/common/socket_wait.h"
#include "targets/common/system/bundled_libraries.h"
#include "targets/mariadb/errors.h"
#include "targets/mariadb/greeting.h"
#include "targets/mariadb/login.h"

namespace cleave {
namespace {

struct FreeMariadbResult {
  void operator()(MYSQL_RES* result) const { mysql_free_result(result); }
};
using MariadbResultPointer = std::unique_ptr<MYSQL_RES, FreeMariadbResult>;

SqlResult CopyRows(MYSQL_RES* from) {
  SqlResult result;
  const unsigned columns = mysql_num_fields(from);
  while (MYSQL_ROW row = mysql_fetch_row(from)) {
    const unsigned long* lengths = mysql_fetch_lengths(from);
    auto& values = result.rows.emplace_back(columns);
    for (unsigned i = 0; i < columns; ++i) {
      if (row[i] != nullptr) values[i].emplace(row[i], lengths[i]);
    }
  }
  return result;
}

void SetLoginOptions(MYSQL* connection, const MariadbServer& server) {
  using Tls = MariadbLogin::Tls;
  const MariadbLogin& login = *server.login;
  const size_t stack = size_t{512} << 10;  // The resolver and OpenSSL run on it.
  mysql_optionsv(connection, MYSQL_OPT_NONBLOCK, &stack);
  const unsigned tcp = MYSQL_PROTOCOL_TCP, no = 0;
  mysql_optionsv(connection, MYSQL_OPT_LOCAL_INFILE, &no);
  if (!server.address.empty() && login.Option("socket") == nullptr) {
    mysql_optionsv(connection, MYSQL_OPT_PROTOCOL, &tcp);
  }
  const my_bool encrypts = login.tls != Tls::kDisabled ? 1 : 0;
  // From version 3.4, the library checks either the CA and the name, or nothing.
  const Tls verified = mysql_get_client_version() >= 30400 ? Tls::kVerifyCa : Tls::kVerifyIdentity;
  const my_bool verifies = login.tls >= verified ? 1 : 0;
  mysql_optionsv(connection, MYSQL_OPT_SSL_ENFORCE, &encrypts);
  mysql_optionsv(connection, MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &verifies);
  if (encrypts == 0) return;
  const std::pair<mysql_option, const char*> files[] = {{MYSQL_OPT_SSL_CA, "ssl-ca"},
                                                        {MYSQL_OPT_SSL_CAPATH, "ssl-capath"},
                                                        {MYSQL_OPT_SSL_CERT, "ssl-cert"},
                                                        {MYSQL_OPT_SSL_KEY, "ssl-key"},
                                                        {MYSQL_OPT_SSL_CRL, "ssl-crl"}};
  for (const auto& [option, name] : files) {
    if (const char* file = login.Option(name)) mysql_optionsv(connection, option, file);
  }
}

}  // namespace

MariadbConnection::MariadbConnection(std::optional<TimePoint> deadline)
    : connection_(mysql_init(nullptr)), deadline_(deadline) {
  if (connection_ == nullptr) throw std::bad_alloc();
  mysql_optionsv(connection_, MYSQL_OPT_NONBLOCK, nullptr);
  mysql_optionsv(connection_, MYSQL_SET_CHARSET_NAME, "utf8mb4");
  static const std::string plugins = BundledLoginPlugins();
  if (!plugins.empty()) mysql_optionsv(connection_, MYSQL_PLUGIN_DIR, plugins.c_str());
}

MariadbConnection::~MariadbConnection() {
  if (socket_ && unfinished_ && abandoned_) abandoned_->Add(server_, socket_->native_handle());
  // mysql_close sends a farewell. It would block while an unfinished request fills the socket's
  // buffer.
  if (socket_ && unfinished_) shutdown(socket_->native_handle(), SHUT_RDWR);
  if (login_.joinable()) login_.join();
  mysql_close(connection_);
}

asio::awaitable<std::unique_ptr<MariadbConnection>> MariadbConnection::Open(
    MariadbServer server, std::optional<std::chrono::milliseconds> time) {
  std::optional<TimePoint> deadline;
  if (time) deadline = std::chrono::steady_clock::now() + *time;
  if (server.abandoned) server.abandoned->RequireRoom(server.Name());
  std::unique_ptr<MariadbConnection> connection(new MariadbConnection(deadline));
  connection->abandoned_ = server.abandoned;
  connection->server_ = server.Name();
  if (server.login) {
    co_await connection->LogIn(server);
  } else {
    co_await connection->Connect(server);
  }
  try {
    if (!server.isolation.empty()) {
      co_await connection->Run("SET SESSION TRANSACTION ISOLATION LEVEL " + server.isolation);
    }
  } catch (const StoreError& error) {
    // TiDB, and servers that say "not supported yet".
    if (error.symbol != "error-8048" && error.symbol != "error-1235") throw;
    throw StoreError(error.symbol,
                     "the server refuses the level " + server.isolation + " (" + error.what() +
                         "): choose another with --isolation",
                     true);
  }
  if (server.sync_wait) {
    co_await connection->Run("SET SESSION wsrep_sync_wait = " + std::to_string(*server.sync_wait));
  }
  co_return connection;
}

asio::awaitable<void> MariadbConnection::Connect(const MariadbServer& server) {
  MYSQL* connected = nullptr;
  const int wanted =
      mysql_real_connect_start(&connected, connection_, server.address.c_str(), kMariadbUser, "",
                               kMariadbUser, server.port, nullptr, 0);
  const std::function<int(int)> proceed = [this, &connected](int came) {
    return mysql_real_connect_cont(&connected, connection_, came);
  };
  co_await Finish(wanted, proceed);
  if (connected == nullptr) throw Error();
}

/// The library blocks during a TLS handshake, even in its non-blocking interface. So a thread does
/// everything after the TCP connection is made. The destructor's shutdown ends that thread.
asio::awaitable<void> MariadbConnection::LogIn(const MariadbServer& server) {
  const auto executor = co_await asio::this_coro::executor;
  const MariadbLogin& login = *server.login;
  SetLoginOptions(connection_, server);
  const bool needs_tls = login.tls >= MariadbLogin::Tls::kRequired;
  const char* host = login.Option("socket") != nullptr ? "localhost" : server.address.c_str();
  unfinished_ = true;
  int wanted = mysql_real_connect_start(&logged_in_, connection_, host, login.Option("user"),
                                        login.Option("password"), login.Option("database"),
                                        server.port, login.Option("socket"), 0);
  // Each address of a host gets a new socket.
  for (; wanted != 0; wanted = mysql_real_connect_cont(&logged_in_, connection_, wanted)) {
    socket_.reset();
    wanted = co_await Wait(wanted);
    sockaddr_storage peer;
    socklen_t size = sizeof peer;
    if (getpeername(socket_->native_handle(), reinterpret_cast<sockaddr*>(&peer), &size) == 0)
      break;
  }
  if (wanted != 0) {
    // A Unix socket connects at once, so its greeting may be read already. It leaves no machine.
    const bool peeks = needs_tls && login.Option("socket") == nullptr && !server.address.empty();
    const std::function<void()> finish = [this, wanted, peeks] { FinishLogin(wanted, peeks); };
    SideThread side = StartSideThread(executor, finish);
    login_ = std::move(side.thread);
    co_await WaitUntil(side.done, Socket::wait_read, deadline_);
    login_.join();
  }
  unfinished_ = false;
  socket_.reset();
  if (logged_in_ == nullptr && !lacks_tls_) throw Error();
  if (lacks_tls_ || (needs_tls && mysql_get_ssl_cipher(connection_) == nullptr)) {
    throw StoreError("tls", "TLS is required, and the server does not offer it", true);
  }
  // The handshake leaves the socket blocking. A statement would then stop all of Cleave until the
  // server answers, which is never if the statement waits for the lock of another client.
  const int socket = mysql_get_socket(connection_);
  fcntl(socket, F_SETFL, fcntl(socket, F_GETFL) | O_NONBLOCK);
}

void MariadbConnection::FinishLogin(int came, bool needs_tls) {
  if (needs_tls) {
    const MariadbOffer offer = PeekAtGreeting(socket_->native_handle());
    lacks_tls_ = offer == MariadbOffer::kNoTls;
    // The library can still read a server's error, but it can send nothing.
    if (offer != MariadbOffer::kTls) shutdown(socket_->native_handle(), SHUT_RDWR);
  }
  while (const int wanted = mysql_real_connect_cont(&logged_in_, connection_, came)) {
    const bool reads = (wanted & MYSQL_WAIT_READ) != 0;
    pollfd watched = {socket_->native_handle(), static_cast<short>(reads ? POLLIN : POLLOUT), 0};
    poll(&watched, 1, -1);
    came = reads ? MYSQL_WAIT_READ : MYSQL_WAIT_WRITE;
  }
}

asio::awaitable<void> MariadbConnection::Finish(int wanted, std::function<int(int)> proceed) {
  unfinished_ = true;
  while (wanted != 0) {
    const int came = co_await Wait(wanted);
    wanted = proceed(came);
  }
  unfinished_ = false;
}

asio::awaitable<int> MariadbConnection::Wait(int wanted) {
  const auto executor = co_await asio::this_coro::executor;
  if (!socket_) socket_ = Watch(executor, mysql_get_socket(connection_));
  const bool reads = (wanted & MYSQL_WAIT_READ) != 0;
  const Socket::wait_type type = reads ? Socket::wait_read : Socket::wait_write;
  co_await WaitUntil(socket_, type, deadline_);
  co_return reads ? MYSQL_WAIT_READ : MYSQL_WAIT_WRITE;
}

asio::awaitable<SqlResult> MariadbConnection::Run(std::string sql,
                                                  std::vector<std::string> parameters) {
  if (!parameters.empty()) sql = Fill(sql, parameters);
  int failed = 0;
  int wanted = mysql_real_query_start(&failed, connection_, sql.data(), sql.size());
  const std::function<int(int)> ask = [this, &failed](int came) {
    return mysql_real_query_cont(&failed, connection_, came);
  };
  co_await Finish(wanted, ask);
  if (failed != 0) throw Error();
  MYSQL_RES* stored = nullptr;
  wanted = mysql_store_result_start(&stored, connection_);
  const std::function<int(int)> store = [this, &stored](int came) {
    return mysql_store_result_cont(&stored, connection_, came);
  };
  co_await Finish(wanted, store);
  const MariadbResultPointer result(stored);
  if (result) co_return CopyRows(result.get());
  if (mysql_errno(connection_) != 0) throw Error();  // otherwise the statement has no rows
  SqlResult changed;
  changed.tag = "OK " + std::to_string(mysql_affected_rows(connection_));
  co_return changed;
}

StoreError MariadbConnection::Error() {
  const int number = static_cast<int>(mysql_errno(connection_));
  std::string text = mysql_error(connection_);
  // The words of version 3.4 do not say what has the name.
  if (text.ends_with("Hostname verification failed")) text += ": the certificate has another name";
  alive_ = alive_ && !MariadbDisconnects(number);
  const bool refused = text.find("(" + std::to_string(ECONNREFUSED) + ")") != std::string::npos;
  const bool unconnected = number >= CR_MIN_ERROR && refused;
  return {unconnected ? "connection-refused" : MariadbSymbol(number),
          unconnected ? text + ": connection refused" : text, MariadbRolledBack(number)};
}

std::string MariadbConnection::Fill(const std::string& sql,
                                    const std::vector<std::string>& parameters) const {
  std::string filled;
  for (size_t i = 0; i < sql.size(); ++i) {
    if (sql[i] != '$') {
      filled += sql[i];
      continue;
    }
    const std::string& text = parameters.at(sql.at(++i) - '1');
    std::string escaped(2 * text.size() + 1, '\0');
    escaped.resize(mysql_real_escape_string(connection_, escaped.data(), text.data(), text.size()));
    filled += "'" + escaped + "'";
  }
  return filled;
}

bool MariadbConnection::InTransaction() const {
  unsigned status = 0;
  mariadb_get_infov(connection_, MARIADB_CONNECTION_SERVER_STATUS, &status);
  return (status & SERVER_STATUS_IN_TRANS) != 0;
}

bool MariadbConnection::Idle() const {
  return Alive() && !InTransaction() && IsSilent(mysql_get_socket(connection_));
}

}  // namespace cleave
