// A complete target, as an example: a register that every node shares, so that it is linearizable
// for sure. The store is a map of this process, where a real target has only its servers.
#include <gtest/gtest.h>

#include <map>

#include "harness/run/target.h"
#include "targets/common/client_parts.h"
#include "targets/testing/loopback_cluster.h"
#include "targets/testing/run_awaitable.h"

namespace cleave {
namespace {

using Store = std::map<Json, Json>;

/// A real client sends the operation to its node here. When the node does not serve it, the client
/// throws a StoreError, which says whether the operation certainly did not happen.
class SharedClient : public Client {
 public:
  explicit SharedClient(Store& store) : store_(store) {}

  asio::awaitable<Completion> Invoke(const Invocation& op) override {
    Json& value = store_[op.key];
    if (op.f == "read") co_return Succeeded(value);
    const bool cas = op.f == "cas";  // [old, new]
    // What a failed cas saw is as good as a read: always say it when the store tells.
    if (cas && value != op.value.at(0)) co_return Mismatch(value);
    value = cas ? op.value.at(1) : op.value;
    co_return Succeeded(nullptr);
  }

 private:
  Store& store_;
};

class Shared : public Target {
 public:
  asio::awaitable<void> Prepare(Cluster&) override {
    co_return;  // look for the program; throw words that say how to install it
  }
  asio::awaitable<void> Start(Node& node) override {
    Program server;
    server.argv = {"/bin/sleep", "infinity"};  // with node.address() and node.data_directory()
    co_await node.Start(server);
  }
  asio::awaitable<bool> Ready(Node& node) override {
    co_return node.Running();  // better: an operation that only a working server can answer
  }
  asio::awaitable<std::optional<std::string>> Leader() override {
    co_return std::nullopt;  // nobody leads
  }
  std::unique_ptr<Client> Open(Node&, int32_t) override {
    return std::make_unique<SharedClient>(store_);
  }

 private:
  Store store_;
};

// In registry.cc it would be this row:
TargetInfo SharedTarget() {
  TargetInfo info;
  info.name = "shared";
  info.summary = "one map for all nodes";
  info.offers = {{"register", {"read", "write", "cas"}}};  // any workload that needs no more
  info.make = [](const TargetOptions&) -> std::unique_ptr<Target> {
    return std::make_unique<Shared>();
  };
  return info;
}

TEST(ExampleTarget, AFailedCasSaysWhatItSaw) {
  asio::io_context io;
  LoopbackCluster cluster(1);
  const auto target = SharedTarget().make({});
  RunAwaitable(io, target->Prepare(cluster));
  RunAwaitable(io, target->Start(*cluster.nodes()[0]));
  EXPECT_TRUE(RunAwaitable(io, target->Ready(*cluster.nodes()[0])));
  const auto client = target->Open(*cluster.nodes()[0], 0);
  EXPECT_EQ(RunOperation(io, *client, "write", 1, "k").outcome, Outcome::kOk);
  const Completion cas = RunOperation(io, *client, "cas", {5, 6}, "k");
  EXPECT_EQ(cas.outcome, Outcome::kFail);
  EXPECT_EQ(cas.observed, Json(1));
}

}  // namespace
}  // namespace cleave
