// A node on another machine. Its agent does the work with a node of its own: agent/serve_node.h.
#pragma once

#include <set>

#include "harness/cluster/remote/agent_link.h"
#include "harness/run/cluster.h"

namespace cleave {

/// Settle it once before its paths are used. The link must raise no event after the node's end.
class RemoteNode : public Node {
 public:
  /// Makes the folder `logs`. `admitted`: see NodeSite.
  RemoteNode(AgentLink& link, std::filesystem::path logs, std::vector<std::string> admitted = {});

  const std::string& name() const override { return link_.machine().name; }
  const std::string& address() const override { return link_.machine().address; }
  const std::filesystem::path& data_directory() const override { return data_; }
  const std::filesystem::path& log_directory() const override { return logs_; }
  NodeSite site() const override { return site_; }
  asio::awaitable<void> Settle() override { return link_.Settle(); }
  asio::awaitable<Json> Perform(Json task) override;

  asio::awaitable<void> Start(const Program& program) override;
  asio::awaitable<void> Kill() override { return Do("kill", nullptr); }
  asio::awaitable<void> Stop(std::chrono::milliseconds grace) override;
  void Pause() override;
  void Resume() override;
  bool Paused() const override { return paused_; }
  bool Running() const override { return running_ && link_.lost().empty(); }
  std::string ExitDescription() const override;
  ServerExit Exit() const override { return running_ ? ServerExit{} : exit_; }
  void ExpectExit() override { link_.Send("expect-exit", nullptr); }
  void SetWatcher(NodeWatcher* watcher) override { watcher_ = watcher; }
  std::vector<ProcessState> Processes() const override { return processes_; }
  void KillProcess(int pid) override { link_.Send("kill-process", pid); }
  void LimitProcessor(double share) override { link_.Send("limit-processor", share); }
  ProcessorUse MeasureProcessor() const override { return processor_; }
  void SetClock(const ClockShift& shift) override;
  asio::awaitable<ClockReport> ReadClock(std::chrono::nanoseconds span) override;
  void SyncDisk() override { link_.Send("sync-disk", nullptr); }
  void TroubleDisk(const DiskTrouble& trouble) override;
  void HealDisk(DiskTrouble::Kind kind) override { link_.Send("heal-disk", kind); }
  uint64_t DiskTroubles(DiskTrouble::Kind kind) const override { return troubles_.at(kind); }

 private:
  /// Calls the method, and settles.
  /// Starts or ends the server. Nobody knows how long a running store takes for that.
  asio::awaitable<Json> Ask(const std::string& method, Json arguments);
  asio::awaitable<void> Do(const char* method, Json arguments);
  asio::awaitable<void> Guard(const std::vector<uint16_t>& ports);
  void TakeState(const Json& state);
  void TakeExit(const Json& event);

  AgentLink& link_;
  std::filesystem::path logs_, data_;
  NodeSite site_;
  NodeWatcher* watcher_ = nullptr;
  std::set<uint16_t> guarded_;
  bool starting_ = false;  // a state from before the start may still arrive
  bool running_ = false, paused_ = false;
  ServerExit exit_;
  std::string exit_words_;
  std::vector<ProcessState> processes_;
  ProcessorUse processor_;
  std::vector<uint64_t> troubles_;
};

}  // namespace cleave
