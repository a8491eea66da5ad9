// See remote_cluster.h.
#include "harness/remote/remote_cluster.h"

#include <algorithm>
#include <array>
#include <iostream>

#include "harness/remote/agent/channel.h"
#include "harness/remote/container_node.h"
#include "harness/remote/kubernetes/agent_container.h"
#include "harness/remote/kubernetes/pod_machines.h"
#include "harness/remote/kubernetes/pod_node.h"
#include "harness/remote/look/fault_risk.h"
#include "harness/remote/machines.h"
#include "harness/remote/remote_node.h"
#include "harness/remote/store_limits.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/named_cluster.h"
#include "harness/run/run_until_done.h"

namespace cleave {
namespace {

class RemoteNetwork : public Network {
 public:
  explicit RemoteNetwork(Machines& machines) : machines_(machines) {
    for (const auto& agent : machines.links) {
      agent->OnEvent("reconnected", [this, link = agent.get()](const Json&) { Restore(*link); });
    }
  }

  asio::awaitable<void> Settle() override {
    return ForEachLink(machines_, [](AgentLink& agent) { return agent.Settle(); });
  }

  void Cut(std::span<const Link> links) override { Ask(kCut, Json::object(), links); }
  std::vector<Link> CutLinks() const override { return Struck(kCut); }
  uint64_t DroppedPackets() const override { return Packets(kCut); }

  void Disturb(const Disturbance& how, std::span<const Link> links) override {
    Json request = {{"kind", static_cast<int>(how.kind)},
                    {"share", how.share},
                    {"delay", how.delay.count()},
                    {"jitter", how.jitter.count()},
                    {"kilobits", how.kilobits},
                    {"checksum_fits", how.checksum_fits},
                    {"seed", how.seed}};
    Ask(how.kind, std::move(request), links);
  }
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override { return Struck(kind); }
  uint64_t DisturbedPackets(Disturbance::Kind kind) const override { return Packets(kind); }

  uint64_t HeldPackets(std::span<const Link> links) const override {
    uint64_t sum = 0;
    for (const auto& agent : machines_.links) {
      if (agent->absent()) continue;
      for (const Json& held : Said(*agent, "held")) {
        if (std::ranges::count(links, held.at("link").get<Link>()) == 0) continue;
        sum += held.at("packets").get<uint64_t>();
      }
    }
    return sum;
  }

 private:
  static constexpr int kCut = Disturbance::kHold + 1;  // Agents know no gate.

  /// Null if the agent has said nothing.
  static Json Said(const AgentLink& agent, const char* member) {
    return agent.state().contains("network") ? agent.state().at("network").at(member) : Json();
  }

  void Tell(AgentLink& agent, int kind) {
    agent.Send(kind == kCut ? "cut" : "disturb", requests_[kind]);
  }

  void Ask(int kind, Json request, std::span<const Link> links) {
    if (links.empty() && requests_[kind].is_null()) return;
    asked_[kind].assign(links.begin(), links.end());
    request["links"] = asked_[kind];
    requests_[kind] = std::move(request);
    for (const auto& agent : machines_.links) Tell(*agent, kind);
  }

  /// The state is still that of the agent before, whose counts must not get lost.
  void Restore(AgentLink& agent) {
    const Json packets = Said(agent, "packets");
    agent.ForgetState("network");
    for (int kind = 0; kind <= kCut; ++kind) {
      if (!packets.is_null()) earlier_[kind] += packets.at(kind).get<uint64_t>();
      if (!asked_[kind].empty()) Tell(agent, kind);
    }
  }

  /// A container that is down or frozen reads no packets, and gets its rules when it is back. So
  /// its links count as they were asked for.
  std::vector<Link> Struck(int kind) const {
    std::vector<Link> links;
    for (int node = 0; node < std::ssize(machines_.links); ++node) {
      const AgentLink& agent = *machines_.links[node];
      const Json said = Said(agent, "links");
      if (agent.absent()) {
        std::ranges::copy_if(asked_[kind], std::back_inserter(links),
                             [node](const Link& link) { return link.second == node; });
      } else if (!said.is_null()) {
        for (const Json& link : said.at(kind)) links.push_back(link.get<Link>());
      }
    }
    // What goes to a peer is dropped by its sender, whose agent has got the same request.
    std::ranges::copy_if(asked_[kind], std::back_inserter(links), [&](const Link& link) {
      return kind == kCut && link.second >= std::ssize(machines_.links);
    });
    std::ranges::sort(links);
    return links;
  }

  uint64_t Packets(int kind) const {
    uint64_t sum = earlier_[kind];
    for (const auto& agent : machines_.links) {
      const Json said = Said(*agent, "packets");
      if (!said.is_null()) sum += said.at(kind).get<uint64_t>();
    }
    return sum;
  }

  Machines& machines_;
  std::array<Json, kCut + 1> requests_;
  std::array<std::vector<Link>, kCut + 1> asked_;
  std::array<uint64_t, kCut + 1> earlier_ = {};
};

/// The network between other machines. Each agent strikes the links that end at its machine.
/// agent/serve_network.cc has the messages. An agent that reconnects gets the faults that are in
/// force. `machines` must outlive the result.
std::unique_ptr<Network> MakeRemoteNetwork(Machines& machines) {
  return std::make_unique<RemoteNetwork>(machines);
}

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
    if (!why.empty()) return link->machine().Title() + ": " + why;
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
