// Names the server that has answered, for a client that may talk to another node than its own.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "harness/run/client.h"

namespace cleave {

class ServedByClient : public Client {
 public:
  /// `node` is asked after each operation that was served. "" stands for the client's own node.
  ServedByClient(std::unique_ptr<Client> client, std::function<std::string()> node)
      : client_(std::move(client)), node_(std::move(node)) {}

  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    Completion completion = co_await client_->Invoke(invocation);
    if (completion.outcome == Outcome::kOk || completion.observed) completion.node = node_();
    co_return completion;
  }

 private:
  const std::unique_ptr<Client> client_;
  const std::function<std::string()> node_;
};

}  // namespace cleave
