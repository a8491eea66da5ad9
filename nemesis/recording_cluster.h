// For unit tests of faults: a cluster that exists only in memory and records what faults do to it.
#pragma once

#include <functional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/words.h"
#include "harness/run/asio.h"
#include "harness/run/nodes/named_cluster.h"
#include "harness/run/target.h"

namespace cleave {

class RecordingNode : public NamedNode {
 public:
  using NamedNode::NamedNode;
  asio::awaitable<void> Start(const Program& program) override {
    ++starts;
    paused_ = false;
    processes = {{next_pid_++, 'S', Join(program.argv, " ")}, {next_pid_++, 'S', "child"}};
    co_return;
  }
  asio::awaitable<void> Kill() override {
    if (!immortal) processes.clear();
    if (!kill_error.empty()) throw std::runtime_error(kill_error);
    co_return;
  }
  asio::awaitable<void> Stop(std::chrono::milliseconds) override {
    co_await Kill();
    ended_ = "exited with 0";
  }
  void Pause() override {
    for (ProcessState& process : processes) process.state = 'T';
    paused_ = true;
    if (!pause_error.empty()) throw std::runtime_error(pause_error);
  }
  void Resume() override {
    for (ProcessState& process : processes) process.state = 'S';
    paused_ = false;
  }
  bool Paused() const override { return paused_ && !processes.empty(); }
  bool Running() const override { return !processes.empty() || (lingers > 0 && lingers-- > 0); }
  std::string ExitDescription() const override { return Running() ? "" : ended_; }
  std::vector<ProcessState> Processes() const override { return processes; }
  void KillProcess(int pid) override {
    std::erase_if(processes, [pid](const ProcessState& process) { return process.pid == pid; });
  }
  void LimitProcessor(double share) override { processor_share = share; }
  ProcessorUse MeasureProcessor() const override {
    return processor_share < 1 ? processor : ProcessorUse{};
  }
  void SetClock(const ClockShift& shift) override { clock = shift; }
  asio::awaitable<ClockReport> ReadClock(std::chrono::nanoseconds span) override {
    const int64_t now = clock.begin + clock_age, later = now + span.count() / 4;
    co_return ClockReport{
        {{now, OffsetAt(clock, now) + clock_error}, {later, OffsetAt(clock, later) + clock_error}},
        unaffected};
  }
  LostData LosePower(const PowerLoss&) override { return {.destroyed = Json::object()}; }
  void TroubleDisk(const DiskTrouble& trouble) override { troubles.insert(trouble.kind); }
  void HealDisk(DiskTrouble::Kind kind) override { troubles.erase(kind); }
  uint64_t DiskTroubles(DiskTrouble::Kind) const override { return 0; }

  std::vector<ProcessState> processes;
  std::set<DiskTrouble::Kind> troubles;
  double processor_share = 1;
  ProcessorUse processor;  // what is measured
  ClockShift clock;
  int64_t clock_age = 1'000'000'000;  // since it was set
  int64_t clock_error = 0;            // of each reading, in nanoseconds
  std::vector<int> unaffected;
  int starts = 0;
  mutable int lingers = 0;  // how often the node is still seen to run after its last process ended
  bool immortal = false;
  std::string kill_error, pause_error;  // if not empty: thrown after the call took effect

 private:
  std::string ended_ = "killed by signal 9";
  int next_pid_ = 100;
  bool paused_ = false;
};

class RecordingNetwork : public Network {
 public:
  void Cut(std::span<const Link> links) override {
    if (!deaf) cut.assign(links.begin(), links.end());
  }
  std::vector<Link> CutLinks() const override { return cut; }
  uint64_t DroppedPackets() const override { return dropped; }
  void Disturb(const Disturbance& disturbance, std::span<const Link> links) override {
    last = disturbance;
    if (!deaf) disturbed[disturbance.kind].assign(links.begin(), links.end());
  }
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override {
    return disturbed[kind];
  }
  uint64_t DisturbedPackets(Disturbance::Kind) const override { return dropped; }
  uint64_t HeldPackets(std::span<const Link>) const override { return held; }

  std::vector<Link> cut;
  uint64_t dropped = 0, held = 0;
  std::vector<Link> disturbed[Disturbance::kKinds];
  Disturbance last;   // what Disturb was asked for
  bool deaf = false;  // Cut and Disturb do nothing
};

class RecordingCluster : public NamedCluster<RecordingNode, RecordingNetwork> {
 public:
  /// A server runs on every node.
  explicit RecordingCluster(int n) {
    for (int i = 1; i <= n; ++i) Add().processes = {{10 * i, 'S', "server"}};
  }
};

/// Starts "server" on a node.
class RecordingTarget : public Target {
 public:
  asio::awaitable<void> Prepare(Cluster&) override { co_return; }
  asio::awaitable<void> Start(Node& node) override {
    if (broken) throw std::runtime_error("no such program");
    Program program;
    program.argv = {"server"};
    if (upgraded.contains(node.name())) program.argv.push_back("--new");
    co_await node.Start(program);
    if (refuses && refuses(node)) co_await node.Stop({});
  }
  void SetUpgraded(const Node& node, bool is) override {
    if (is) upgraded.insert(node.name());
    if (!is) upgraded.erase(node.name());
  }
  asio::awaitable<bool> Ready(Node& node) override { co_return node.Running(); }
  asio::awaitable<std::optional<std::string>> Leader() override {
    ++asked;
    co_return leader;
  }
  asio::awaitable<std::vector<std::string>> NeedSnapshot() override {
    ++asked;
    co_return behind;
  }
  std::unique_ptr<Client> Open(Node&, int32_t) override { return nullptr; }

  std::set<std::string> upgraded;  // nodes that start with other options
  std::optional<std::string> leader;
  std::vector<std::string> behind;  // the nodes that need a snapshot
  int asked = 0;                    // how often for these
  bool broken = false;
  std::function<bool(const Node&)> refuses;  // whether the server ends at once
};

/// Runs a coroutine to its end.
template <class T>
T RunToEnd(asio::awaitable<T> work) {
  asio::io_context io;
  std::optional<T> result;
  std::exception_ptr error;
  asio::co_spawn(io, std::move(work), [&](std::exception_ptr e, T value) {
    error = e;
    result = std::move(value);
  });
  io.run();
  if (error) std::rethrow_exception(error);
  return std::move(*result);
}

}  // namespace cleave
