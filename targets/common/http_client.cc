// The HTTP connection of clients. Asio moves the bytes and Beast only parses them. So the client
// knows exactly whether a byte of a request was sent, and every wait can be cancelled.
#include "targets/common/http_client.h"

#include <algorithm>
#include <boost/beast/core/flat_buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <utility>

#include "harness/base/text.h"
#include "harness/record/logins/store_url.h"
#include "targets/common/store_socket.h"

namespace cleave {
namespace {

namespace http = boost::beast::http;
using boost::system::error_code;
using ResponseParser = http::response_parser<http::string_body>;

constexpr size_t kHttpChunk = 64 << 10;

[[noreturn]] void ThrowParseError(const error_code& error) {
  if (error == http::error::body_limit || error == http::error::header_limit ||
      error == http::error::buffer_overflow) {
    throw StoreError("too-large", "the reply is too large: " + error.message());
  }
  throw StoreError("nonsense", "the answer is not HTTP: " + error.message());
}

/// A server may send these unasked before its final reply (RFC 9110, section 15.2).
bool IsInterim(int status) { return status / 100 == 1; }

}  // namespace

struct HttpClient::Connection {
  explicit Connection(const asio::any_io_executor& executor) : socket(executor) {}

  StoreSocket socket;
  boost::beast::flat_buffer buffer;
  std::optional<ResponseParser> parser;  // of the reply that is being read
};

HttpClient::HttpClient(std::string address, uint16_t port,
                       std::optional<std::chrono::milliseconds> reply_timeout, TlsContext tls)
    : address_(std::move(address)),
      port_(port),
      reply_timeout_(reply_timeout),
      tls_(std::move(tls)) {}

HttpClient::~HttpClient() = default;
HttpClient::HttpClient(HttpClient&&) noexcept = default;

asio::awaitable<void> HttpClient::Connect() {
  const auto executor = co_await asio::this_coro::executor;
  auto connection = std::make_unique<Connection>(executor);
  const auto timeout = std::min(kConnectTimeout, reply_timeout_.value_or(kConnectTimeout));
  co_await connection->socket.Connect(address_, port_, tls_, timeout);
  connection_ = std::move(connection);
}

asio::awaitable<HttpReply> HttpClient::Receive(bool wait) {
  Connection& connection = *connection_;
  ResponseParser& parser = connection.parser ? *connection.parser : connection.parser.emplace();
  parser.body_limit(kMaxReplyBytes);
  parser.header_limit(kHttpChunk);
  parser.eager(true);
  bool read_more = connection.buffer.size() == 0;
  while (!parser.is_done()) {
    std::string& body = parser.get().body();
    if (const size_t end = by_lines_ ? body.find('\n') : body.npos; end != body.npos) {
      HttpReply line = {static_cast<int>(parser.get().result_int()), body.substr(0, end)};
      body.erase(0, end + 1);
      co_return line;
    }
    error_code parse_error;
    if (read_more) {
      if (!wait && connection.socket.Idle()) co_return HttpReply();
      auto space = connection.buffer.prepare(kHttpChunk);
      const std::span<char> into(static_cast<char*>(space.data()), space.size());
      const size_t size = co_await connection.socket.Read(into);
      if (size == 0) {
        if (!parser.got_some()) {
          throw StoreError("connection-closed", "waiting for the reply: End of file");
        }
        parser.put_eof(parse_error);
        if (parse_error == http::error::partial_message) {
          throw StoreError("connection-closed", "in the middle of the reply: End of file");
        }
        if (parse_error) ThrowParseError(parse_error);
        break;
      }
      connection.buffer.commit(size);
    }
    const size_t used = parser.put(connection.buffer.data(), parse_error);
    connection.buffer.consume(used);
    if (parse_error && parse_error != http::error::need_more) ThrowParseError(parse_error);
    read_more = parse_error == http::error::need_more || used == 0 || connection.buffer.size() == 0;
  }
  // Bytes after a final reply were not asked for. They must not be taken for the next reply.
  const bool keep = IsInterim(static_cast<int>(parser.get().result_int())) ||
                    (parser.keep_alive() && connection.buffer.size() == 0);
  HttpReply reply;
  reply.status = static_cast<int>(parser.get().result_int());
  reply.body = std::move(parser.get().body());
  reply.content_type = std::string(parser.get()[http::field::content_type]);
  for (const auto& header : parser.get()) {
    if (!keeps_headers_) break;
    reply.headers.emplace(Lowercase(std::string(header.name_string())), header.value());
  }
  connection.parser.reset();
  if (!keep) connection_.reset();
  co_return reply;
}

asio::awaitable<HttpReply> HttpClient::NextLine(bool wait) {
  if (!connection_ || !connection_->parser)
    throw StoreError("connection-closed", "the reply ended");
  return Receive(wait);
}

asio::awaitable<HttpReply> HttpClient::Post(const std::string& path, const std::string& body) {
  static const std::string kPost = "POST";  // the coroutine starts later: a temporary would be gone
  return Request(kPost, path, body);
}

asio::awaitable<HttpReply> HttpClient::Request(const std::string& method, const std::string& path,
                                               const std::string& body) {
  if (connection_ && !connection_->socket.Idle()) connection_.reset();
  if (!connection_) co_await Connect();
  std::string request = method + " " + path + " HTTP/1.1\r\n";
  const auto add = [&](const std::string& name, const std::string& value) {
    request.append(name).append(": ").append(value).append("\r\n");
  };
  if (!headers_.contains("host")) add("Host", HostAndPort(address_, port_));
  if (!authorization_.empty()) add("Authorization", authorization_);
  if (!body.empty() && !headers_.contains("content-type")) add("Content-Type", "application/json");
  for (const auto& [name, value] : headers_) add(name, value);
  add("Content-Length", std::to_string(body.size()));
  request.append("\r\n").append(body);
  std::optional<StoreSocket::Deadline> deadline;
  if (reply_timeout_) deadline.emplace(connection_->socket, *reply_timeout_);
  try {
    co_await connection_->socket.Write(std::move(request));
    for (;;) {
      HttpReply reply = co_await Receive();
      if (!IsInterim(reply.status)) co_return reply;
    }
  } catch (...) {
    connection_.reset();  // a late reply must not be taken for the reply to another request
    if (deadline && deadline->Passed()) throw StoreError("timeout", "no reply in time");
    throw;
  }
}

}  // namespace cleave
