// A running container whose pid 1 is the store. Its engine makes the process faults, and the
// evidence is what the engine reports. Whenever the container has started again, whoever did it, it
// gets a new agent and the network faults that are in force, at whatever addresses it has then.
#pragma once

#include "harness/cluster/remote/agent/log_follower.h"
#include "harness/cluster/remote/container_engine.h"
#include "harness/cluster/remote/remote_node.h"
#include "harness/run/faults/moving_node.h"

namespace cleave {

bool StoreIsContainer(const Machine& machine);

/// Calls only say which fault is wanted. One coroutine at a time takes the steps that lead there.
class ContainerNode : public RemoteNode, public MovingNode {
 public:
  /// Runs `io` until the engine has answered.
  ContainerNode(asio::io_context& io, AgentLink& link, std::filesystem::path logs);
  /// Heals, and ends all work in the background. Await it before the link is closed.
  asio::awaitable<void> Release();

  asio::awaitable<void> Settle() override;
  asio::awaitable<void> Start(const Program&) override;
  asio::awaitable<void> Kill() override;
  asio::awaitable<void> Stop(std::chrono::milliseconds grace) override;
  /// Kills the whole container, as the kernel does with memory.oom.group.
  void KillProcess(int) override { Want("kill"); }
  void Pause() override;
  void Resume() override;
  bool Paused() const override { return wanted_ == "pause"; }
  bool Running() const override;
  std::string ExitDescription() const override;
  std::vector<ProcessState> Processes() const override;
  NodeEnd EndNow(const NodeEnd& first) const override;

 private:
  void Want(std::string deed);
  void Tick();
  asio::awaitable<void> Work();
  asio::awaitable<void> Rejoin();
  asio::awaitable<void> Inspect();
  void FollowLog(const std::string& from);
  void Note(const std::string& text) const;

  AgentLink& agent_;
  asio::steady_timer tick_, idle_;
  std::string wanted_, done_;  // a deed of EngineFault; "": none
  std::chrono::seconds grace_{0};
  std::unique_ptr<EngineFault> fault_;
  bool busy_ = false, released_ = false;
  bool revive_ = false;  // it has ended by itself, and is to be started
  std::exception_ptr error_;
  std::string id_, status_, started_;  // as the engine said last
  Json first_, last_;                  // its `inspect`
  int exit_code_ = 0;
  std::string joined_;  // the start in which the agent ran
  int vain_looks_ = 0;  // at a running container without an agent
  const std::shared_ptr<int> waiters_ = std::make_shared<int>();  // a copy for each Settle
  std::optional<LogFollower> follower_;
};

}  // namespace cleave
