// What all targets share that test a store which is running already: see docs/connect.md.
// Invariant: they write and remove only what has TargetOptions::scope in its name.
#pragma once

#include <chrono>
#include <functional>
#include <string>
#include <vector>

#include "harness/run/store_url.h"
#include "harness/run/target.h"

namespace cleave {

/// Servers are numbered like the nodes of the cluster, from 0.
class RunningStore : public Target {
 public:
  explicit RunningStore(TargetOptions options) : options_(std::move(options)) {}

  std::string Version() const override { return version_; }
  /// Logs in to every server, makes the run's scope, and waits until every server shows it.
  asio::awaitable<void> Prepare(Cluster& cluster) override;
  asio::awaitable<void> Start(Node& node) override;
  asio::awaitable<bool> Ready(Node& node) override;
  std::string WhyNotReady(const Node& node) const override { return not_ready_[IndexOf(node)]; }
  asio::awaitable<std::optional<std::string>> Leader() override;
  asio::awaitable<void> CleanUp() override;

 protected:
  // The coroutines throw with the reason. They are cancelled if they take too long.

  /// Completes the URL of the next server, and reads the files and variables that its login needs.
  virtual void Configure(StoreUrl& url) = 0;
  /// Logs in for the first time, and checks that the server can be tested. Writes nothing.
  virtual asio::awaitable<void> Greet(size_t server) = 0;
  /// The run's first write. After a definite StoreError nothing is removed.
  virtual asio::awaitable<void> Claim() = 0;
  /// Makes the tables, if there are any.
  virtual asio::awaitable<void> Furnish() { co_return; }
  /// Whether the server shows what Claim and Furnish wrote. Throws if it does not serve.
  virtual asio::awaitable<bool> SeesScope(size_t server) = 0;
  /// The term in which the server leads, from 1; 0 if it does not.
  virtual asio::awaitable<int64_t> LeadingTerm(size_t /*server*/) { co_return 0; }
  /// Removes some of the run's data. Returns true once nothing is left.
  virtual asio::awaitable<bool> Remove(size_t server) = 0;
  /// "the keys that begin with cleave_…/".
  virtual std::string ScopeWords() const = 0;

  /// Calls `is_primary` for one server after the other until it returns true. It begins with the
  /// server that last worked for the clients of `own`. Throws a definite StoreError.
  asio::awaitable<void> FindPrimary(size_t own,
                                    std::function<asio::awaitable<bool>(size_t)> is_primary);
  size_t IndexOf(const Node& node) const;
  /// As behind a load balancer. No answer then tells which node has given it.
  bool HasOneUrlForAll() const;

  const TargetOptions options_;
  Cluster* cluster_ = nullptr;
  std::vector<StoreUrl> urls_;
  std::string version_;
  std::chrono::seconds patience_{8};  // for each step of Prepare and CleanUp

 private:
  void ReadUrls();
  asio::awaitable<void> Reach(size_t server);
  asio::awaitable<void> MakeScope();
  asio::awaitable<void> AwaitScope(size_t server);
  asio::awaitable<void> AskForTerm(size_t server, std::shared_ptr<std::vector<int64_t>> terms);

  std::vector<size_t> primaries_;  // for each node: the server that its clients try first
  std::vector<std::string> not_ready_;
  std::chrono::nanoseconds probe_time_ = std::chrono::milliseconds(900);
  bool claimed_ = false, prepared_ = false;
};

}  // namespace cleave
