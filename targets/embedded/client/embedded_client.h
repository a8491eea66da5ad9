// The clients of cleave-node. They turn the workloads' operations into requests of its HTTP
// interface (targets/embedded/README.md).
//
// A request whose outcome is unknown is sent again until the deadline, with the same client name
// and sequence number, so that the store applies it once. The operation is kFail when nothing was
// proposed, and kInfo when its outcome stays unknown.
#pragma once

#include <chrono>
#include <string>

#include "harness/run/client.h"
#include "targets/common/http_client.h"
#include "targets/common/transactions.h"

namespace cleave {

struct EmbeddedClientOptions {
  std::string address;
  uint16_t port = 8080;
  std::string id;         // names this client in the store; unique in a run
  std::string interface;  // the data type; transactions of "append" must read lists
  bool retry = true;      // false: an unknown outcome is reported at once
};

/// Besides the workloads' functions it knows "swap" {"if": [[KEY, V], …], "ops": […]}: a
/// transaction that runs only if every KEY holds V. Otherwise it is kFail "mismatch" with all
/// values that were observed.
class EmbeddedClient : public Client {
 public:
  explicit EmbeddedClient(const EmbeddedClientOptions& options);
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override;

 private:
  struct Request {
    std::string method;
    std::string path;
    std::string body;
    bool read = false;
  };
  /// Sends the request once.
  asio::awaitable<Completion> Try(const Invocation& invocation, const Request& request);
  Request MakeRequest(const Invocation& invocation);
  Json Identified(Json body);

  EmbeddedClientOptions options_;
  HttpClient http_;
  int64_t sequence_ = 0;
};

/// Operations that must read the store before they know what to write: those of "bank", "g2" and
/// "counter". See transactions.h.
class EmbeddedTransactionClient : public Client, private ConditionalStore {
 public:
  explicit EmbeddedTransactionClient(const EmbeddedClientOptions& options)
      : interface_(options.interface), client_(options) {}
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override;

 private:
  asio::awaitable<std::vector<Version>> ReadAll(const std::vector<std::string>& keys) override;
  asio::awaitable<std::optional<std::vector<Version>>> Swap(
      const std::vector<std::string>& keys, const std::vector<Version>& before,
      const std::vector<Json>& after) override;
  /// Sends one request as a part of the operation.
  asio::awaitable<Completion> Ask(const char* f, Json value);

  std::string interface_;
  EmbeddedClient client_;
  std::chrono::steady_clock::time_point deadline_;
};

}  // namespace cleave
