// See remote_cluster.h.
#include "harness/cluster/remote/remote_cluster.h"

#include <iostream>

#include "harness/base/format.h"
#include "harness/cluster/remote/agent/channel.h"
#include "harness/cluster/remote/container_node.h"
#include "harness/cluster/remote/kubernetes/agent_container.h"
#include "harness/cluster/remote/kubernetes/pod_machines.h"
#include "harness/cluster/remote/kubernetes/pod_node.h"
#include "harness/cluster/remote/look/fault_risk.h"
#include "harness/cluster/remote/remote_network.h"
#include "harness/cluster/remote/remote_node.h"
#include "harness/cluster/remote/store_limits.h"
#include "harness/run/nodes/named_cluster.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

/// See Machine::IsPeer. Only partitions reach it.
class PeerNode : public NamedNode {
 public:
  using NamedNode::NamedNode;
  bool Running() const override { return true; }
  void Resume() override {}
};

}  // namespace

RemoteCluster::RemoteCluster(asio::io_context& io, const ClusterFile& file,
                             std::vector<std::string> mechanisms)
    : io_(io) {
  if (!file.running()) mechanisms.emplace_back(kStartsServers);
  const std::vector<FaultRisk> risks = LookAtSettings(file);  // An agent would not wait for it.
  try {
    RunUntilDone(io, ConnectMachines(io, file, std::move(mechanisms), &machines_));
    RunUntilDone(io,
                 ForEachLink(machines_, IsPod(file.machines[0]) ? FindPodLimits : FindStoreLimits));
  } catch (...) {
    Close();
    throw;
  }
  for (const FaultRisk& risk : risks) {
    if (!risk.of_majority) machines_.links[risk.machine]->Lacks(risk.faults, risk.Refusal());
  }
  for (const auto& link : machines_.links) {
    for (const Json& done : link->opened().at("healed")) {
      std::cerr << "cleave: note: " << link->machine().Title()
                << " had the remains of a killed agent: " << done.get<std::string>() << "\n";
    }
  }
  network_ = MakeRemoteNetwork(machines_);
}

std::string RemoteCluster::WhyNot(const std::string& mechanism) const {
  for (const auto& link : machines_.links) {
    if (link->machine().spared && mechanism != "network" && mechanism != "packet sockets") continue;
    const std::string why = link->opened().at("lacks").value(mechanism, "");
    if (!why.empty()) return Format("{}: {}", link->machine().Title(), why);
  }
  return "";
}

void RemoteCluster::MakeNodes(const std::filesystem::path& run_directory) {
  std::vector<std::string> admitted = machines_.controller;
  for (const auto& link : machines_.links) admitted.push_back(link->machine().address);
  for (const auto& link : machines_.links) {
    const Machine& machine = link->machine();
    const std::filesystem::path logs = absolute(run_directory) / "nodes" / machine.name;
    if (IsPod(machine)) {
      nodes_.push_back(std::make_unique<PodNode>(io_, *link, logs));
      continue;
    }
    if (StoreIsContainer(machine)) {
      nodes_.push_back(std::make_unique<ContainerNode>(io_, *link, logs));
      continue;
    }
    nodes_.push_back(std::make_unique<RemoteNode>(
        *link, logs, machine.private_network ? std::vector<std::string>() : admitted));
  }
  for (const Machine& peer : machines_.peers) {
    nodes_.push_back(
        std::make_unique<PeerNode>(peer.name, "", absolute(run_directory) / "nodes" / peer.name));
  }
  SendPaths(machines_);  // A ContainerNode has found its forwards.
  RunUntilDone(io_, ForEachLink(machines_, [](AgentLink& link) { return link.Settle(); }));
}

std::string RemoteCluster::Lost() const {
  for (const auto& link : machines_.links) {
    if (!link->lost().empty()) return link->lost();
  }
  return "";
}

void RemoteCluster::Close() {
  for (const auto& node : nodes_) {
    auto* container = dynamic_cast<ContainerNode*>(node.get());
    if (container != nullptr) RunUntilDone(io_, container->Release());
    if (auto* pod = dynamic_cast<PodNode*>(node.get())) RunUntilDone(io_, pod->Release());
  }
  std::vector<std::string> warnings;
  RunUntilDone(io_, CloseMachines(machines_, &warnings));
  for (const std::string& warning : warnings) std::cerr << "cleave: " << warning << "\n";
}

}  // namespace cleave
