// The fixture for tests of real stores: it starts servers on loopback addresses and invokes
// operations on clients.
#pragma once

#include <gtest/gtest.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "harness/run/target.h"
#include "targets/common/programs.h"
#include "targets/testing/loopback_cluster.h"
#include "targets/testing/run_awaitable.h"
#include "workloads/types/rows.h"

namespace cleave {

inline void ExpectOutcome(const Completion& completion, Outcome outcome, const std::string& error) {
  EXPECT_EQ(completion.outcome, outcome) << completion.error << ": " << completion.text;
  EXPECT_EQ(completion.error, error) << completion.text;
}

/// Invokes an operation on the key "k" and cancels it after `time`, as the runner does at a
/// deadline. The time begins once `reached` holds, if that is given. Returns the client's
/// completion, or nullopt when the client threw.
inline std::optional<Completion> InvokeUntilDeadline(
    asio::io_context& io, Client& client, const std::string& f, const Json& value,
    std::chrono::milliseconds time = std::chrono::milliseconds(100),
    const std::function<bool()>& reached = nullptr) {
  Invocation invocation;
  invocation.f = f;
  invocation.value = value;
  invocation.key = "k";
  std::optional<Completion> completion;
  bool done = false;
  asio::cancellation_signal cancel;
  asio::co_spawn(io, client.Invoke(invocation),
                 asio::bind_cancellation_slot(
                     cancel.slot(), [&](std::exception_ptr error, const Completion& answer) {
                       if (!error) completion = answer;
                       done = true;
                     }));
  io.restart();
  while (!done && reached && !reached()) io.run_one();
  asio::steady_timer deadline(io, time);
  deadline.async_wait([&](const boost::system::error_code& cancelled) {
    if (!cancelled) cancel.emit(asio::cancellation_type::terminal);
  });
  while (!done) io.run_one();
  return completion;
}

/// Starts that many nodes, and returns from the test when the store is not installed.
#define START_NODES(nodes) \
  StartNodes(nodes);       \
  if (IsSkipped() || HasFatalFailure()) return

class TargetTestFixture : public testing::Test {
 protected:
  /// A node must be ready within `patience`. Otherwise the test fails and shows the files `logs`.
  TargetTestFixture(TargetInfo info, std::chrono::seconds patience, std::vector<std::string> logs)
      : info_(std::move(info)), patience_(patience), logs_(std::move(logs)) {}

  /// Makes the target with `flags_`.
  std::unique_ptr<Target> MakeTarget(const std::string& interface) const {
    TargetOptions options;
    options.interface = interface;
    options.flags = flags_;
    return info_.make(options);
  }
  /// Starts servers on this many nodes and waits until all are ready. Skips the test, with the
  /// reason, when the store is not installed.
  void StartNodes(int nodes) { StartNodes(nodes, MakeTarget("register")); }
  void StartNodes(int nodes, std::unique_ptr<Target> target) {
    LaunchNodes(nodes, std::move(target));
    for (int i = 0; i < nodes && !IsSkipped(); ++i) AwaitReady(i);
  }
  /// Does the same, but does not wait.
  void LaunchNodes(int nodes, std::unique_ptr<Target> target) {
    cluster_.emplace(nodes);
    target_ = std::move(target);
    try {
      Run(target_->Prepare(*cluster_));
    } catch (const NotInstalled& error) {
      GTEST_SKIP() << error.what();
    }
    for (const auto& node : cluster_->nodes()) Run(target_->Start(*node));
  }
  /// Does what the fault replace does.
  void Replace(int node) {
    Run(NodeOf(node).Kill());
    const std::filesystem::path data = NodeOf(node).data_directory();
    std::vector<std::filesystem::path> files;
    for (const auto& entry : std::filesystem::directory_iterator(data)) files.push_back(entry);
    for (const std::filesystem::path& file : files) std::filesystem::remove_all(file);
    Run(target_->Replace(NodeOf(node)));
    AwaitReady(node);
  }
  void AwaitReady(int node = 0) {
    const auto deadline = std::chrono::steady_clock::now() + patience_;
    while (!Ready(node)) {
      ASSERT_LT(std::chrono::steady_clock::now(), deadline) << Logs(node);
      usleep(20'000);
    }
  }
  Node& NodeOf(int node) { return *cluster_->nodes()[node]; }
  bool Ready(int node = 0) { return Run(target_->Ready(NodeOf(node))); }
  /// Opens the client of a new process on a node.
  std::unique_ptr<Client> Open(const std::string& interface, int node = 0) {
    return MakeTarget(interface)->Open(NodeOf(node), opened_++);
  }
  template <class T>
  T Run(asio::awaitable<T> task) {
    return RunAwaitable(io_, std::move(task));
  }
  virtual Completion Invoke(Client& client, const std::string& f, const Json& value,
                            const Json& key = nullptr) {
    return RunOperation(io_, client, f, value, key, std::chrono::minutes(2));
  }
  /// Invokes an operation that must succeed, and returns its value.
  Json Ok(Client& client, const std::string& f, const Json& value, const Json& key = nullptr) {
    const Completion completion = Invoke(client, f, value, key);
    EXPECT_EQ(completion.outcome, Outcome::kOk)
        << f << ": " << completion.error << " " << completion.text;
    return completion.value;
  }

  /// Calls every function of UsualOffers. The clients use all nodes in turn.
  void ExpectUsualOffersToBeServed() {
    const int nodes = static_cast<int>(cluster_->nodes().size());
    const auto one = Open("register"), set = Open("set", 1 % nodes);
    EXPECT_EQ(Ok(*one, "read", nullptr, "k"), Json(nullptr));
    const Completion absent = Invoke(*one, "cas", {1, 2}, "k");
    ExpectOutcome(absent, Outcome::kFail, "mismatch");
    EXPECT_EQ(absent.observed, Json(nullptr));
    Ok(*one, "cas", {nullptr, 4}, "k");
    EXPECT_EQ(Invoke(*one, "cas", {nullptr, 9}, "k").observed, Json(4));
    Ok(*one, "write", 5, "k");
    Ok(*one, "cas", {5, 6}, "k");
    EXPECT_EQ(Invoke(*one, "cas", {5, 7}, "k").observed, Json(6));
    EXPECT_EQ(Ok(*one, "read", nullptr, "k"), Json(6));
    EXPECT_EQ(Ok(*one, "read", nullptr, "K"), Json(nullptr));
    EXPECT_EQ(Ok(*set, "read", nullptr), Json::array());
    for (int element : {10, 9, 200, 3}) Ok(*set, "add", element);
    Json elements = Ok(*set, "read", nullptr);
    std::sort(elements.begin(), elements.end());
    EXPECT_EQ(elements, Json({3, 9, 10, 200}));
    const auto counter = Open("counter", 2 % nodes);
    EXPECT_EQ(Ok(*counter, "read", nullptr), Json(0));
    for (int i = 0; i < 3; ++i) Ok(*counter, "add", 2);
    EXPECT_EQ(Ok(*counter, "read", nullptr), Json(6));

    const auto append = Open("append"), wr = Open("wr", 1 % nodes);
    const Json first = {{"r", 1, nullptr}, {"append", 1, 7}, {"append", 2, 8}, {"r", 1, nullptr}};
    const Json expected = {{"r", 1, nullptr}, {"append", 1, 7}, {"append", 2, 8}, {"r", 1, {7}}};
    EXPECT_EQ(Ok(*append, "txn", first), expected);
    Ok(*append, "txn", Json::array({{"append", 1, 9}}));
    const Json seen = {{"r", 1, {7, 9}}, {"r", 2, Json::array({8})}, {"r", 3, nullptr}};
    EXPECT_EQ(Ok(*append, "txn", {{"r", 1, nullptr}, {"r", 2, nullptr}, {"r", 3, nullptr}}), seen);
    const Json txn = {{"r", "x", nullptr}, {"w", "x", 1}, {"r", "x", nullptr}, {"w", "x", 2}};
    EXPECT_EQ(Ok(*wr, "txn", txn)[2][2], Json(1));
    EXPECT_EQ(Ok(*wr, "txn", Json::array({{"r", "x", nullptr}}))[0][2], Json(2));
    const auto bank = Open("bank", 2 % nodes), g2 = Open("g2");
    const Json transfer = ParseJson(R"({"from":0,"to":1,"amount":10})");
    Ok(*bank, "transfer", transfer);
    EXPECT_EQ(Invoke(*bank, "transfer", transfer).error, "insufficient");
    EXPECT_EQ(Ok(*bank, "read", nullptr).at("1"), Json(20));
    Ok(*g2, "insert", {1, nullptr}, "k");
    EXPECT_EQ(Invoke(*g2, "insert", {nullptr, 2}, "k").error, "too-late");
  }

  /// Calls every function of "rows", for which the servers were started.
  void ExpectRowsToBeServed() {
    const auto client = Open("rows");
    for (int version : {1, 2, 10}) Ok(*client, "write", version, version % 2);
    Ok(*client, "write", 3, 7);
    for (int id : {7, 8}) Ok(*client, "write", nullptr, id);
    for (int number : {9, 5}) Ok(*client, "insert", number, number);
    const Json written = {0, 10, 1, 1};
    const Json both = {{"orders", written}, {"payments", written}};
    EXPECT_EQ(Ok(*client, "watch", nullptr), both);
    const Json all = Ok(*client, "scan", "source");
    EXPECT_EQ(all.at("orders"), written);
    EXPECT_EQ(all.at("payments"), written);
    EXPECT_EQ(all.at("tickets"), Json({9, 5}));
    EXPECT_EQ(all.at("products").size(), size_t{2 * kProducts});
  }

  /// Watches while another client writes.
  void ExpectAWatchToSeeWholeTransactions() {
    const auto writer = Open("rows"), watcher = Open("rows");
    bool written = false;
    std::function<asio::awaitable<void>()> write = [&]() -> asio::awaitable<void> {
      Invocation invocation;
      invocation.f = "write";
      invocation.key = 1;
      for (int version = 1; version <= 200; ++version) {
        if (StaysOpen(version)) continue;
        invocation.value = version;
        co_await writer->Invoke(invocation);
      }
      written = true;
    };
    asio::co_spawn(io_, write(), asio::detached);
    std::set<Json> seen;
    while (!written) {
      const Json tables = Ok(*watcher, "watch", nullptr);
      EXPECT_EQ(tables.at("orders"), tables.at("payments"));
      seen.insert(tables.at("orders"));
    }
    EXPECT_GT(seen.size(), 1u);
  }

  /// Kills the only node and restarts it, and then does the same with a clean stop.
  void ExpectWritesToSurviveAKillAndAStop() {
    const auto client = Open("register");
    Ok(*client, "write", 42, "k");
    Run(NodeOf(0).Kill());
    EXPECT_FALSE(Ready());
    ExpectOutcome(Invoke(*client, "write", 43, "k"), Outcome::kFail, "connection-refused");
    for (const bool stopped : {false, true}) {
      if (stopped) {
        Run(NodeOf(0).Stop(std::chrono::seconds(20)));  // in time, although a client is connected
        EXPECT_EQ(NodeOf(0).ExitDescription(), "exited with 0");
      }
      Run(target_->Start(NodeOf(0)));
      AwaitReady();
      EXPECT_EQ(Ok(*client, "read", nullptr, "k"), Json(42));
    }
  }

  void ExpectAProbeOfAPausedNodeToSayNotReady() {
    NodeOf(0).Pause();
    EXPECT_FALSE(Ready());
    NodeOf(0).Resume();
    AwaitReady();
  }

  asio::io_context io_;
  std::map<std::string, std::string> flags_;  // of the targets that are made from now on
  std::optional<LoopbackCluster> cluster_;
  std::unique_ptr<Target> target_;

 private:
  std::string Logs(int node) const {
    std::string text;
    for (const std::string& log : logs_) text += cluster_->Log(node, log);
    return text;
  }

  const TargetInfo info_;
  const std::chrono::seconds patience_;
  const std::vector<std::string> logs_;
  int32_t opened_ = 0;
};

}  // namespace cleave
