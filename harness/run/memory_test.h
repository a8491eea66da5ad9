// A cluster, a target and a nemesis in memory, for tests.
#pragma once

#include <gtest/gtest.h>

#include <fstream>
#include <set>

#include "harness/base/temporary_directory_test.h"
#include "harness/record/test_record.h"
#include "harness/run/asio.h"
#include "harness/run/nodes/named_cluster.h"
#include "harness/run/target.h"
#include "harness/run/test.h"

namespace cleave {

class MemoryNode : public NamedNode {
 public:
  MemoryNode(std::string name, std::filesystem::path folder)
      : NamedNode(std::move(name), "", std::move(folder)) {}
  asio::awaitable<void> Start(const Program& program) override {
    std::ofstream(logs / "stdout.log") << "starting\n" << program.argv[0] << "\n";
    running_ = program.argv[0] != "exits";
    exit_ = running_ ? "" : "exited with 3";
    ++starts;
    co_return;
  }
  asio::awaitable<void> Kill() override {
    running_ = false;
    ++kills;
    co_return;
  }
  asio::awaitable<void> Stop(std::chrono::milliseconds) override {
    running_ = false;
    ++stops;
    co_return;
  }
  void Pause() override {}
  void Resume() override {}
  bool Running() const override { return running_; }
  std::string ExitDescription() const override { return exit_; }

  void Crash() {
    running_ = false;
    exit_ = "exited with 1";
  }

  int starts = 0, stops = 0, kills = 0;

 private:
  std::string exit_;
  bool running_ = false;
};

class MemoryCluster : public NamedCluster<MemoryNode> {
 public:
  MemoryCluster(int n, const std::filesystem::path& run) {
    for (int i = 0; i < n; ++i) Add(run / "nodes" / NextName());
  }
};

class OkClient : public Client {
 public:
  OkClient(const std::function<void()>& on_read, const std::string& answers_from)
      : on_read_(on_read), answers_from_(answers_from) {}
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    if (invocation.f == "read" && on_read_) on_read_();
    asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::microseconds(200));
    co_await timer.async_wait(asio::use_awaitable);
    Completion completion;
    completion.outcome = Outcome::kOk;
    completion.node = answers_from_;
    co_return completion;
  }

 private:
  const std::function<void()>& on_read_;
  const std::string& answers_from_;
};

class MemoryTarget : public Target {
 public:
  std::string Version() const override { return prepared_ ? "1.2.3" : ""; }
  TargetTraits Traits() const override { return traits; }
  Json Description() const override { return description; }
  std::vector<std::string> Warnings() const override { return warnings; }
  asio::awaitable<void> Prepare(Cluster&) override {
    if (!prepare_error.empty()) throw std::runtime_error(prepare_error);
    prepared_ = true;
    co_return;
  }
  asio::awaitable<void> Start(Node& node) override {
    Program program;
    program.argv = {node.name() == exits && failing_starts-- > 0 ? "exits" : "server"};
    co_await node.Start(program);
  }
  asio::awaitable<bool> Ready(Node& node) override {
    co_return (node.Running() || always_ready) && node.name() != never_ready && !hangs;
  }
  bool MustRecover(const Node&) const override { return must_recover; }
  asio::awaitable<std::optional<std::string>> Leader() override { co_return leader; }
  bool ClientsFollowLeader() const override { return follow_leader; }
  std::unique_ptr<Client> Open(Node& node, int32_t) override {
    if (open) return open(node);
    return std::make_unique<OkClient>(on_read, answers_from);
  }

  std::string prepare_error, exits, never_ready;
  bool always_ready = false;  // says the probe, even of a server that has ended
  bool hangs = false;         // on all nodes
  bool must_recover = true;
  int failing_starts = 1'000'000;  // of the node that `exits`
  std::string answers_from;        // a node's name, or "" where each answers for itself
  Json description;
  TargetTraits traits;
  std::vector<std::string> warnings;
  std::function<void()> on_read;
  std::function<std::unique_ptr<Client>(Node&)> open;  // empty: every operation is ok
  bool follow_leader = false;
  std::optional<std::string> leader;

 private:
  bool prepared_ = false;
};

class MemoryNemesis : public NemesisDriver {
 public:
  asio::awaitable<Completion> Invoke(const Invocation& invocation) override {
    const size_t dash = invocation.f.find('-');
    const std::string fault = invocation.f.substr(dash + 1);
    const bool start = invocation.f.substr(0, dash) == "start";
    if (start) active_.insert(fault);
    const std::function<void()>& hook = start ? on_start : on_stop;
    if (hook) hook();
    // Gives a signal time to arrive.
    asio::steady_timer timer(co_await asio::this_coro::executor, std::chrono::milliseconds(2));
    co_await timer.async_wait(asio::use_awaitable);
    if (!start && --stops_that_fail < 0) active_.erase(fault);
    co_return Completion{};
  }
  void MainPhaseBegan(int64_t time) override {
    ++began;
    began_at = time;
  }
  std::vector<Op> HealOps() const override {
    std::vector<Op> ops;
    for (const std::string& fault : active_) {
      ops.emplace_back();
      ops.back().f = "stop-" + fault;
    }
    return ops;
  }
  std::vector<std::string> Active() const override { return {active_.begin(), active_.end()}; }

  std::function<void()> on_start, on_stop;
  int began = 0, stops_that_fail = 0;
  int64_t began_at = 0;

 private:
  std::set<std::string> active_;
};

}  // namespace cleave
