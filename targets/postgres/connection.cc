// See connection.h. libpq reads and writes. Only the waiting happens here, so that every wait can
// be cancelled.
#include "targets/postgres/connection.h"

#include <libpq-fe.h>

#include <cctype>
#include <cerrno>
#include <cstring>
#include <utility>

#include "targets/common/socket_wait.h"
#include "targets/postgres/errors.h"

namespace cleave {
namespace {

// The locks are shared, so that several connections can hold the same ones.
constexpr const char* kTakeLocks =
    "SELECT count(pg_advisory_lock_shared(i)) FROM generate_series(1, $1::bigint) i";

struct ClearResult {
  void operator()(PGresult* result) const { PQclear(result); }
};
using ResultPointer = std::unique_ptr<PGresult, ClearResult>;

std::string WithoutNewline(const char* text) {
  std::string line = text;
  while (!line.empty() && std::isspace(static_cast<unsigned char>(line.back()))) line.pop_back();
  return line;
}

/// When a connection is refused, libpq gives the SQLSTATE only as part of a verbose message.
StoreError ConnectError(const std::string& text) {
  constexpr std::string_view kFatal = "FATAL:  ";
  const size_t fatal = text.find(kFatal);
  if (fatal != std::string::npos && text.size() > fatal + kFatal.size() + 5 &&
      text[fatal + kFatal.size() + 5] == ':') {
    const std::string sqlstate = text.substr(fatal + kFatal.size(), 5);
    return {PostgresSymbol(sqlstate), text.substr(0, text.find('\n', fatal)), RolledBack(sqlstate)};
  }
  const bool refused = text.find(std::strerror(ECONNREFUSED)) != std::string::npos;
  return {refused ? "connection-refused" : "connection-failed", text};
}

StoreError StatementError(const PGresult* result) {
  const char* sqlstate = PQresultErrorField(result, PG_DIAG_SQLSTATE);
  const std::string text = WithoutNewline(PQresultErrorMessage(result));
  if (sqlstate == nullptr) return {"connection-closed", text};
  // FATAL and PANIC end the process, perhaps after it has written the commit record.
  const char* severity = PQresultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
  const bool survived = severity != nullptr && std::string_view(severity) == "ERROR";
  return {PostgresSymbol(sqlstate), text, survived && RolledBack(sqlstate)};
}

SqlResult Copy(const PGresult* from) {
  SqlResult result;
  result.tag = PQcmdStatus(const_cast<PGresult*>(from));
  for (int row = 0; row < PQntuples(from); ++row) {
    auto& columns = result.rows.emplace_back();
    for (int column = 0; column < PQnfields(from); ++column) {
      std::optional<std::string>& value = columns.emplace_back();
      if (PQgetisnull(from, row, column) != 0) continue;
      value.emplace(PQgetvalue(from, row, column), PQgetlength(from, row, column));
    }
  }
  return result;
}

pg_conn* BeginToConnect(const PostgresServer& server) {
  if (!server.url.empty()) {
    const char* names[] = {"dbname", "fallback_application_name", "target_session_attrs", nullptr};
    const char* values[] = {server.url.c_str(), "cleave", "any", nullptr};
    return PQconnectStartParams(names, values, 1);
  }
  const std::string port = std::to_string(server.port);
  std::string options = "-c default_transaction_isolation=";
  for (const char c : server.isolation)
    options += c == ' ' ? std::string("\\ ") : std::string(1, c);
  const std::pair<const char*, const char*> parameters[] = {
      {"hostaddr", server.address.c_str()},
      {"port", port.c_str()},
      {"user", "postgres"},
      {"dbname", "postgres"},
      {"application_name", "cleave"},
      {"options", options.c_str()},
      {"sslmode", "disable"},
      {"gssencmode", "disable"},
      {"channel_binding", "disable"},
      {"password", "none"},  // unused, but keeps libpq from reading a password file
      {nullptr, nullptr}};
  std::vector<const char*> names, values;
  for (const auto& [name, value] : parameters) {
    names.push_back(name);
    values.push_back(value);
  }
  return PQconnectStartParams(names.data(), values.data(), 0);
}

}  // namespace

PostgresConnection::PostgresConnection(pg_conn* connection, std::optional<TimePoint> deadline)
    : connection_(connection), deadline_(deadline) {}

PostgresConnection::~PostgresConnection() {
  const bool logs_in = !Alive() && PQstatus(connection_) != CONNECTION_BAD;
  const bool waits = logs_in || PQtransactionStatus(connection_) == PQTRANS_ACTIVE;
  PQfinish(connection_);
  if (waits && abandoned_ && socket_) abandoned_->Add(server_, socket_->native_handle());
}

asio::awaitable<std::unique_ptr<PostgresConnection>> PostgresConnection::Open(
    PostgresServer server, std::optional<std::chrono::milliseconds> time) {
  std::optional<TimePoint> deadline;
  if (time) deadline = std::chrono::steady_clock::now() + *time;
  const std::string name = server.url.empty() ? server.address : server.url;
  if (server.abandoned) server.abandoned->RequireRoom(name);
  pg_conn* started = BeginToConnect(server);
  if (started == nullptr) throw std::bad_alloc();
  std::unique_ptr<PostgresConnection> connection(new PostgresConnection(started, deadline));
  if (!server.url.empty()) connection->isolation_ = server.isolation;
  connection->abandoned_ = server.abandoned;
  connection->server_ = name;
  co_await connection->Connect();
  if (server.advisory_locks > 0) {
    const std::vector<std::string> count(1, std::to_string(server.advisory_locks));
    co_await connection->Run(kTakeLocks, count);
  }
  co_return connection;
}

asio::awaitable<void> PostgresConnection::Connect() {
  const auto executor = co_await asio::this_coro::executor;
  PQsetErrorVerbosity(connection_, PQERRORS_VERBOSE);
  PQsetNoticeProcessor(
      connection_, [](void*, const char*) {}, nullptr);  // the server has its own log
  const auto failed = [this] { return ConnectError(WithoutNewline(PQerrorMessage(connection_))); };
  if (PQstatus(connection_) == CONNECTION_BAD) throw failed();
  PostgresPollingStatusType state = PGRES_POLLING_WRITING;
  while (state != PGRES_POLLING_OK) {
    socket_ = Watch(executor, PQsocket(connection_));  // libpq may use another one for each step
    co_await Wait(state == PGRES_POLLING_READING ? Socket::wait_read : Socket::wait_write);
    state = PQconnectPoll(connection_);
    if (state == PGRES_POLLING_FAILED) throw failed();
  }
  socket_ = Watch(executor, PQsocket(connection_));
  PQsetErrorVerbosity(connection_, PQERRORS_DEFAULT);
  PQsetnonblocking(connection_, 1);
}

asio::awaitable<void> PostgresConnection::Wait(Socket::wait_type type) {
  return WaitUntil(socket_, type, deadline_);
}

StoreError PostgresConnection::Lost() const {
  return {"connection-closed", WithoutNewline(PQerrorMessage(connection_))};
}

asio::awaitable<void> PostgresConnection::Flush() {
  while (true) {
    const int left = PQflush(connection_);
    if (left < 0) throw Lost();
    if (left == 0) co_return;
    co_await Wait(Socket::wait_write);
  }
}

asio::awaitable<SqlResult> PostgresConnection::Run(std::string sql,
                                                   std::vector<std::string> parameters) {
  const bool begins = sql.starts_with("BEGIN") || sql == "START TRANSACTION";
  if (begins && !isolation_.empty()) return Begin(std::move(sql));
  return Send(std::move(sql), std::move(parameters));
}

asio::awaitable<SqlResult> PostgresConnection::Begin(std::string sql) {
  SqlResult result = co_await Send(sql + " ISOLATION LEVEL " + isolation_);
  // Each deadlock would stall the clients for a second, and only a superuser may shorten that.
  if (sql == "BEGIN") co_await Send("SET LOCAL lock_timeout = '100ms'");
  co_return result;
}

asio::awaitable<SqlResult> PostgresConnection::Send(std::string sql,
                                                    std::vector<std::string> parameters) {
  std::vector<const char*> values;
  for (const std::string& parameter : parameters) values.push_back(parameter.c_str());
  if (PQsendQueryParams(connection_, sql.c_str(), static_cast<int>(values.size()), nullptr,
                        values.data(), nullptr, nullptr, 0) == 0) {
    throw Lost();
  }
  co_await Flush();
  std::optional<StoreError> failed;
  SqlResult result;
  while (true) {
    while (PQisBusy(connection_) != 0) {
      co_await Wait(Socket::wait_read);
      // Even when the connection is lost, the server's last words may have arrived. They are the
      // result.
      if (PQconsumeInput(connection_) == 0) break;
    }
    const ResultPointer part(PQgetResult(connection_));
    if (!part) break;
    const ExecStatusType status = PQresultStatus(part.get());
    if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
      result = Copy(part.get());
    } else if (!failed) {
      failed = StatementError(part.get());
    }
  }
  if (failed) throw *failed;
  if (sql == "COMMIT" && result.tag != "COMMIT") {
    throw StoreError("rolled-back", "COMMIT rolled back", true);
  }
  co_return result;
}

bool PostgresConnection::Idle() const {
  return Alive() && !InTransaction() && IsSilent(PQsocket(connection_));
}

bool PostgresConnection::InTransaction() const {
  return PQtransactionStatus(connection_) != PQTRANS_IDLE;
}

int PostgresConnection::AnnouncedProcess() const { return PQbackendPID(connection_); }

TlsLevel PostgresConnection::Tls() const {
  if (PQsslInUse(connection_) == 0) return TlsLevel::kNone;
  std::string mode;
  PQconninfoOption* const options = PQconninfo(connection_);
  for (const auto* one = options; one != nullptr && one->keyword != nullptr; ++one) {
    if (std::string_view(one->keyword) == "sslmode" && one->val != nullptr) mode = one->val;
  }
  PQconninfoFree(options);
  if (mode == "verify-full") return TlsLevel::kVerified;
  if (mode == "verify-ca") return TlsLevel::kAuthority;
  return mode == "require" ? TlsLevel::kUnverified : TlsLevel::kIfOffered;
}

std::string PostgresConnection::AskedUser() const { return PQuser(connection_); }

std::string PostgresConnection::AskedOptions() const {
  const char* options = PQoptions(connection_);
  return options == nullptr ? "" : options;
}

bool PostgresConnection::Alive() const { return PQstatus(connection_) == CONNECTION_OK; }

}  // namespace cleave
