// One connection to a MariaDB server. It runs libmariadb's non-blocking interface on Asio's event
// loop.
// https://mariadb.com/kb/en/using-the-non-blocking-library/
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "harness/run/asio.h"
#include "targets/sql/abandoned_sessions.h"
#include "targets/sql/connection.h"

struct st_mysql;

namespace cleave {

inline constexpr uint16_t kMariadbPort = 3306;
/// The name of the clients' user, who has no password, and of their database. Both are created with
/// the data directory.
inline constexpr const char* kMariadbUser = "cleave";

struct MariadbLogin;

struct MariadbServer {
  std::string address;  // may be a name
  uint16_t port = kMariadbPort;
  /// The isolation level of every transaction: "READ COMMITTED", "REPEATABLE READ" or
  /// "SERIALIZABLE". "": the server's default.
  std::string isolation = "SERIALIZABLE";
  /// Galera's wsrep_sync_wait: before which statements the node waits until it has applied what the
  /// cluster committed. Bits: 1 reads, 2 UPDATE and DELETE, 4 INSERT. nullopt: do not set it.
  std::optional<int> sync_wait;
  /// nullptr: kMariadbUser, without TLS.
  std::shared_ptr<const MariadbLogin> login = nullptr;
  /// Only for the clients of a workload.
  std::shared_ptr<AbandonedSessions> abandoned = nullptr;

  std::string Name() const { return address + ":" + std::to_string(port); }
};

class MariadbConnection : public SqlConnection {
 public:
  /// Connects, and sends only the statements that set the isolation level and wsrep_sync_wait.
  /// Throws StoreError. `time` bounds connecting and all later statements together. Without it,
  /// cancellation is the only bound.
  static asio::awaitable<std::unique_ptr<MariadbConnection>> Open(
      MariadbServer server, std::optional<std::chrono::milliseconds> time = std::nullopt);
  ~MariadbConnection() override;

  asio::awaitable<SqlResult> Run(std::string sql,
                                 std::vector<std::string> parameters = {}) override;
  bool Idle() const override;
  bool InTransaction() const override;
  bool Alive() const override { return alive_ && !unfinished_; }

 private:
  using Socket = asio::posix::stream_descriptor;
  using TimePoint = std::chrono::steady_clock::time_point;

  explicit MariadbConnection(std::optional<TimePoint> deadline);
  asio::awaitable<void> Connect(const MariadbServer& server);
  /// `server` must outlive the connection if this is cancelled.
  asio::awaitable<void> LogIn(const MariadbServer& server);
  void FinishLogin(int came, bool needs_tls);
  /// Runs a call of the library to its end. `wanted` says what the started call waits for.
  /// `proceed` continues the call; it gets the event that has arrived and returns what to wait for
  /// next.
  asio::awaitable<void> Finish(int wanted, std::function<int(int)> proceed);
  asio::awaitable<int> Wait(int wanted);
  /// Writes the parameters as literals into the statement.
  std::string Fill(const std::string& sql, const std::vector<std::string>& parameters) const;
  StoreError Error();

  st_mysql* connection_;
  std::optional<TimePoint> deadline_;
  std::shared_ptr<Socket> socket_;
  std::thread login_;  // uses connection_, logged_in_ and lacks_tls_ until it is joined
  st_mysql* logged_in_ = nullptr;
  bool lacks_tls_ = false;   // the login needs it, and the server offers none
  bool alive_ = true;        // no error has ended it
  bool unfinished_ = false;  // a call of the library has not ended
  std::shared_ptr<AbandonedSessions> abandoned_;
  std::string server_;  // its name in abandoned_
};

}  // namespace cleave
