// The machines of a cluster file as a Cluster. The functions that are no coroutines run `io`
// themselves until they are done.
#pragma once

#include "harness/cluster/remote/machines.h"
#include "harness/run/cluster.h"

namespace cleave {

class RemoteCluster : public Cluster {
 public:
  /// Connects: see ConnectMachines. If it throws, agents have cleaned up. Destroy it before `io`.
  RemoteCluster(asio::io_context& io, const ClusterFile& file, std::vector<std::string> mechanisms);

  /// "n2 (ssh db2): WHY" for the first machine that lacks the mechanism; "" if none does.
  std::string WhyNot(const std::string& mechanism) const;
  /// Makes the nodes, with their logs in <run>/nodes/<name>/.
  void MakeNodes(const std::filesystem::path& run_directory);

  std::span<const std::unique_ptr<Node>> nodes() const override { return nodes_; }
  Network& network() override { return *network_; }
  Machines& machines() { return machines_; }
  /// AgentLink::lost of the first machine that is lost.
  std::string Lost() const;
  /// CloseMachines, with its warnings on standard error.
  void Close();

 private:
  asio::io_context& io_;
  Machines machines_;
  std::unique_ptr<Network> network_;
  std::vector<std::unique_ptr<Node>> nodes_;
};

}  // namespace cleave
