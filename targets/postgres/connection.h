// One connection to a PostgreSQL server. It runs libpq's non-blocking interface on Asio's event
// loop.
// https://www.postgresql.org/docs/15/libpq-async.html
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/run/asio.h"
#include "targets/connect/login_words.h"
#include "targets/sql/abandoned_sessions.h"
#include "targets/sql/connection.h"

struct pg_conn;

namespace cleave {

inline constexpr uint16_t kPostgresPort = 5432;

/// The server's address and settings of the connection. User and database are "postgres", without a
/// password.
struct PostgresServer {
  std::string address;  // an IP address
  uint16_t port = kPostgresPort;
  /// The isolation level of transactions that do not name one: "read committed", "repeatable read"
  /// or "serializable".
  std::string isolation = "serializable";
  /// The connection holds this many advisory locks for as long as it lives.
  int64_t advisory_locks = 0;
  /// Of a server that was running before; replaces address, port, user and database. The session
  /// gets no settings, because a pooler may share it: each BEGIN names `isolation` instead.
  std::string url = {};
  /// Only for the clients of a workload.
  std::shared_ptr<AbandonedSessions> abandoned = nullptr;
};

/// A standby does not support serializable transactions.
inline constexpr const char* kIsolationOfStandbys = "repeatable read";

class PostgresConnection : public SqlConnection {
 public:
  /// Connects. Throws StoreError, and then no statement of an operation was sent. `time` bounds
  /// connecting and all later statements together. Without it, cancellation is the only bound.
  static asio::awaitable<std::unique_ptr<PostgresConnection>> Open(
      PostgresServer server, std::optional<std::chrono::milliseconds> time = std::nullopt);
  ~PostgresConnection() override;

  /// A COMMIT that rolls back throws StoreError, too, although the server calls it a success.
  asio::awaitable<SqlResult> Run(std::string sql,
                                 std::vector<std::string> parameters = {}) override;
  bool Idle() const override;
  bool InTransaction() const override;
  bool Alive() const override;
  /// The process that the server named at the login. A pooler makes one up.
  int AnnouncedProcess() const;
  /// What the login has asked for, from the URL or from libpq's variables and files.
  std::string AskedUser() const;
  std::string AskedOptions() const;
  /// The least that libpq has checked.
  TlsLevel Tls() const;

 private:
  using Socket = asio::posix::stream_descriptor;
  using TimePoint = std::chrono::steady_clock::time_point;

  PostgresConnection(pg_conn* connection, std::optional<TimePoint> deadline);
  asio::awaitable<void> Connect();
  asio::awaitable<SqlResult> Send(std::string sql, std::vector<std::string> parameters = {});
  asio::awaitable<SqlResult> Begin(std::string sql);
  asio::awaitable<void> Wait(Socket::wait_type type);
  asio::awaitable<void> Flush();
  StoreError Lost() const;

  pg_conn* connection_;
  std::optional<TimePoint> deadline_;
  std::shared_ptr<Socket> socket_;
  std::string isolation_;  // "": the session has it
  std::shared_ptr<AbandonedSessions> abandoned_;
  std::string server_;  // its name in abandoned_
};

}  // namespace cleave
