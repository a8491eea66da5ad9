// A TCP connection to a store, with or without TLS, whose errors say whether a byte was sent.
#pragma once

#include <chrono>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "harness/run/client.h"
#include "targets/common/tls.h"

namespace cleave {

/// The addresses of a host name, or the IP address that it is. Never cached, because a failover may
/// change them. Throws the definite StoreError "unreachable".
asio::awaitable<std::vector<asio::ip::address>> LookUpHost(std::string host);

/// Its coroutines throw StoreError, and operation_aborted when they are cancelled. After that the
/// socket must be destroyed.
class StoreSocket {
 public:
  /// Closes the socket when its time is over. That ends every wait on the socket.
  class Deadline {
   public:
    Deadline(const StoreSocket& socket, std::chrono::milliseconds time);
    /// Stops the deadline, so that it closes nothing any more. Returns whether it had passed.
    bool Passed();

   private:
    asio::steady_timer timer_;
    std::shared_ptr<bool> passed_ = std::make_shared<bool>(false);
  };

  explicit StoreSocket(const asio::any_io_executor& executor)
      : socket_(std::make_shared<asio::ip::tcp::socket>(executor)) {}

  /// Tries each address of the host for `timeout`, and returns the one that accepted. Every error
  /// is definite: "connection-refused", "connect-timeout", "unreachable", "tls", …. A host that
  /// begins with "/" is a Unix socket.
  asio::awaitable<std::string> Connect(std::string host, uint16_t port, TlsContext tls,
                                       std::chrono::milliseconds timeout);
  /// An error is definite if no byte was sent.
  asio::awaitable<void> Write(std::string bytes);
  /// Returns the number of bytes; 0: the server has closed the connection.
  asio::awaitable<size_t> Read(std::span<char> into);
  /// Whether it can carry a request: the server did not close it, and no unread bytes are left.
  bool Idle() const;

 private:
  asio::awaitable<void> Handshake(TlsSession& tls);
  asio::awaitable<void> WriteRaw(std::string bytes);
  asio::awaitable<size_t> ReadRaw(std::span<char> into);
  asio::awaitable<size_t> ReadDecrypted(std::span<char> into);

  std::shared_ptr<asio::ip::tcp::socket> socket_;  // Deadline holds it weakly
  std::unique_ptr<TlsSession> tls_;
};

}  // namespace cleave
