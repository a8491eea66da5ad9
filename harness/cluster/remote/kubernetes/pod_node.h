// A pod as a node. The agent freezes and kills the store's container, and Kubernetes starts it
// again, so no end of it counts as a crash. A successor with the same name becomes the same node:
// it gets a new agent and the network faults that are in force.
#pragma once

#include <optional>

#include "harness/cluster/remote/agent/log_follower.h"
#include "harness/cluster/remote/kubernetes/kubectl.h"
#include "harness/cluster/remote/kubernetes/pod_ports.h"
#include "harness/run/cluster.h"
#include "harness/run/faults/deletable_pod.h"

namespace cleave {

class PodNode : public Node, public DeletablePod {
 public:
  /// Call FindPodLimits first. Runs `io` until the pod's state is known.
  PodNode(asio::io_context& io, AgentLink& link, std::filesystem::path logs);
  /// Ends all work in the background. Await it if `io` runs on after this object's end.
  asio::awaitable<void> Release();

  const std::string& name() const override { return link_.machine().name; }
  /// That of PodPorts, unless the clients have a URL with a host.
  const std::string& address() const override;
  const std::filesystem::path& data_directory() const override { return no_data_; }
  const std::filesystem::path& log_directory() const override { return logs_; }
  NodeSite site() const override { return {.remote = true}; }
  asio::awaitable<void> Settle() override;
  asio::awaitable<Json> Perform(Json) override;

  /// Waits for Kubernetes, also through the kubelet's back-off.
  asio::awaitable<void> Start(const Program&) override;
  asio::awaitable<void> Kill() override;
  asio::awaitable<void> Stop(std::chrono::milliseconds) override;
  /// Kills the whole container, as the kernel does with the kubelet's memory.oom.group.
  void KillProcess(int) override;
  void Pause() override;
  void Resume() override;
  bool Paused() const override { return paused_; }
  bool Running() const override;
  std::string ExitDescription() const override;
  /// The agent cannot see the store's processes. One entry stands for them, with the cgroup's id.
  std::vector<ProcessState> Processes() const override;

  Json Pod() const override;
  asio::awaitable<void> DeletePod() override;

 private:
  using Time = std::chrono::steady_clock::time_point;

  asio::awaitable<void> Follow();
  asio::awaitable<void> Step();
  asio::awaitable<void> Rejoin();
  void Watch();
  void FollowContainer(const std::string& id);
  asio::awaitable<std::string> Ask(std::vector<std::string> words, std::string input);
  asio::awaitable<void> RequireSameSuccessor();
  void Note(const std::string& text) const;
  std::string Site(const char* key) const;

  asio::io_context& io_;
  AgentLink& link_;
  const std::filesystem::path logs_, no_data_;
  asio::steady_timer wake_;
  std::optional<PodWatch> watch_;
  std::optional<PodPorts> ports_;
  std::optional<LogFollower> follower_;
  Json pod_;                       // as the API server said last; null: there is none
  std::string joined_;             // the uid of the pod that has the agent
  std::string followed_, logged_;  // ids of the store's container: the agent's, and the log's
  Time watched_, well_;            // when the watch began, and when a step last succeeded
  int waits_ = 0;                  // for Kubernetes, since the last fault
  bool paused_ = false, killed_ = false, joining_ = false;
  bool following_ = true, released_ = false;
};

}  // namespace cleave
