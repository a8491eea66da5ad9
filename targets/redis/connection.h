// One connection to a Redis server or sentinel.
#pragma once

#include <chrono>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "targets/common/tls.h"
#include "targets/redis/errors.h"

namespace cleave {

/// An answer of Redis in terms of its protocol (RESP2).
struct RedisReply {
  enum class Kind : uint8_t { kNil, kInteger, kText, kError, kArray };
  Kind kind = Kind::kNil;
  int64_t integer = 0;
  std::string text;  // kText: any bytes; kError: "READONLY You can't write …"
  std::vector<RedisReply> elements;
};

/// A command and its arguments. Each may contain any bytes.
using RedisCommand = std::vector<std::string>;

/// A connection that is opened once. After an error it stays closed. It takes one call at a time
/// and belongs to one thread. Cancelling an awaiting coroutine (terminal cancellation) closes the
/// connection and throws boost::system::system_error with operation_aborted.
class RedisConnection {
 public:
  /// `address` may be a name.
  RedisConnection(std::string address, uint16_t port, TlsContext tls = nullptr);
  ~RedisConnection();
  RedisConnection(const RedisConnection&) = delete;
  RedisConnection& operator=(const RedisConnection&) = delete;

  /// Throws StoreError "connection-refused", "connect-timeout" or "unreachable", which are always
  /// definite.
  asio::awaitable<void> Open(std::chrono::milliseconds timeout);
  /// Whether the connection can carry a call: it is open, the server did not close it, and no
  /// unread bytes are left.
  bool Idle() const;
  /// Sends all commands together and returns an answer for each. The caller must check for answers
  /// of kind kError. Without `timeout` the only bound is the runner's deadline, which cancels the
  /// coroutine. Throws StoreError "connection-closed", "connection-reset", "timeout" or "nonsense"
  /// (the answer is not Redis's). The error is definite only when no byte can have been sent.
  asio::awaitable<std::vector<RedisReply>> Call(
      std::vector<RedisCommand> commands,
      std::optional<std::chrono::milliseconds> timeout = std::nullopt);

  const std::string& address() const { return address_; }
  uint16_t port() const { return port_; }

 private:
  struct State;

  const std::string address_;
  const uint16_t port_;
  const TlsContext tls_;
  std::unique_ptr<State> state_;  // nullptr: closed
};

}  // namespace cleave
