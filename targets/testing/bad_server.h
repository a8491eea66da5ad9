// A scripted server for tests of clients. It speaks any protocol in which each request gets an
// answer, and it misbehaves as the script says.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "harness/run/asio.h"
#include "harness/run/spawn.h"

namespace cleave {

/// Accepts connections and serves each one with the next script. A script lists the answers to the
/// connection's requests: "" closes the connection instead of answering, "never" keeps silent until
/// the client closes. `greeting`, if not empty, is sent to each connection before its first
/// request.
class BadServer {
 public:
  using Script = std::vector<std::string>;

  BadServer(asio::io_context& io, std::vector<Script> scripts, std::string greeting = "")
      : state_(std::make_shared<State>(io, std::move(scripts), std::move(greeting))) {
    Spawn(io.get_executor(), "the bad server", Accept(state_));
  }
  uint16_t port() const { return state_->port; }
  const std::vector<std::string>& requests() const { return state_->requests; }
  int accepted() const { return state_->accepted; }
  /// Whether a script has come to its "never".
  bool silent() const { return state_->silent; }
  bool client_closed() const { return state_->client_closed; }

 private:
  struct State {
    State(asio::io_context& io, std::vector<Script> scripts, std::string greeting)
        : acceptor(io, asio::ip::tcp::endpoint(asio::ip::address_v4::loopback(), 0)),
          port(acceptor.local_endpoint().port()),
          scripts(std::move(scripts)),
          greeting(std::move(greeting)) {}
    asio::ip::tcp::acceptor acceptor;
    const uint16_t port;
    std::vector<Script> scripts;
    const std::string greeting;
    std::vector<std::string> requests;
    int accepted = 0;
    bool silent = false, client_closed = false;
  };
  using StatePtr = std::shared_ptr<State>;

  static asio::awaitable<void> Accept(StatePtr state) {
    for (const Script& script : state->scripts) {
      asio::ip::tcp::socket socket = co_await state->acceptor.async_accept(asio::use_awaitable);
      ++state->accepted;
      Spawn(state->acceptor.get_executor(), "its script", Serve(state, std::move(socket), &script));
    }
    state->acceptor.close();  // further connections are refused, so that no test waits
  }
  static asio::awaitable<void> Serve(StatePtr state, asio::ip::tcp::socket socket,
                                     const Script* script) {
    co_await asio::async_write(socket, asio::buffer(state->greeting), asio::use_awaitable);
    for (const std::string& answer : *script) {
      std::string request(4096, '\0');
      const auto [error, size] =
          co_await socket.async_read_some(asio::buffer(request), kAwaitTuple);
      state->client_closed = error == asio::error::eof || error == asio::error::connection_reset;
      if (error) co_return;
      state->requests.push_back(request.substr(0, size));
      if (answer.empty()) co_return;
      state->silent = answer == "never";
      if (state->silent) break;
      co_await asio::async_write(socket, asio::buffer(answer), asio::use_awaitable);
    }
    if (script->back() != "never") co_return;
    char byte;
    const auto [error, size] = co_await socket.async_read_some(asio::buffer(&byte, 1), kAwaitTuple);
    state->client_closed = error == asio::error::eof || error == asio::error::connection_reset;
  }

  StatePtr state_;
};

/// A correct HTTP reply with this body.
inline std::string Answer(const std::string& body, const std::string& headers = "") {
  return "HTTP/1.1 200 OK\r\nContent-Length: " + std::to_string(body.size()) + "\r\n" + headers +
         "\r\n" + body;
}

}  // namespace cleave
