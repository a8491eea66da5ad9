// One HTTP/1.1 connection for a client of a store that speaks JSON over HTTP (Boost.Beast).
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "harness/run/client.h"
#include "targets/common/tls.h"

namespace cleave {

struct HttpReply {
  int status = 0;
  std::string body;
  std::string content_type = {};
  std::map<std::string, std::string> headers = {};  // see KeepHeadersOfReplies
};

/// Connecting is given up after this long. Nothing was sent then.
inline constexpr std::chrono::milliseconds kConnectTimeout{2000};
/// Longer replies are refused ("too-large") before they fill the memory. A read of a set with
/// millions of elements is shorter than this.
inline constexpr uint64_t kMaxReplyBytes = 512 << 20;

/// Connects with the first request and keeps the connection alive. Connects again after an error,
/// and when the server closed the idle connection before a request was sent. Takes one request at a
/// time. Cancelling the awaiting coroutine (terminal cancellation) closes the connection.
class HttpClient {
 public:
  /// `address` may be a name. `reply_timeout` bounds the wait for each reply, and also
  /// connecting if it is shorter than kConnectTimeout. Without it the only bound is the runner's
  /// deadline for the operation, which cancels the coroutine.
  HttpClient(std::string address, uint16_t port,
             std::optional<std::chrono::milliseconds> reply_timeout = std::nullopt,
             TlsContext tls = nullptr);
  ~HttpClient();
  HttpClient(HttpClient&&) noexcept;
  /// The arguments must live until the request ends. Without a reply it throws a StoreError:
  /// "connection-refused", "connect-timeout", "unreachable", "connection-reset", "timeout",
  /// "connection-closed" (before the reply was whole), "nonsense" (the answer is not HTTP) or
  /// "too-large". The error is definite when no byte of the request can have reached the server.
  /// When cancelled, it throws boost::system::system_error with operation_aborted.
  asio::awaitable<HttpReply> Request(const std::string& method, const std::string& path,
                                     const std::string& body);
  asio::awaitable<HttpReply> Post(const std::string& path, const std::string& body);
  /// The header of later requests; "": none.
  void SetAuthorization(std::string value) { authorization_ = std::move(value); }
  /// More headers of later requests, with names in lower case. They replace the usual ones.
  void SetHeaders(std::map<std::string, std::string> headers) { headers_ = std::move(headers); }
  /// Later replies have their headers, with names in lower case.
  void KeepHeadersOfReplies() { keeps_headers_ = true; }
  /// For a reply that never ends: the next request is the last, and returns its first line.
  void ReadByLines() { by_lines_ = true; }
  /// Waits for another line of that reply. Throws like Request, also if the reply has ended.
  /// Without `wait`, the status is 0 if no whole line has arrived.
  asio::awaitable<HttpReply> NextLine(bool wait = true);

 private:
  struct Connection;
  asio::awaitable<void> Connect();
  asio::awaitable<HttpReply> Receive(bool wait = true);
  std::string address_;
  uint16_t port_;
  std::optional<std::chrono::milliseconds> reply_timeout_;
  TlsContext tls_;
  std::string authorization_;
  std::map<std::string, std::string> headers_;
  std::unique_ptr<Connection> connection_;
  bool by_lines_ = false, keeps_headers_ = false;
};

}  // namespace cleave
