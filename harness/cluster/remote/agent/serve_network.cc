// The agent's methods "cut" and "disturb", and its state "network": a HostNetwork for a
// RemoteNetwork. And "guard-ports": a PortGuard.
#include "harness/base/format.h"
#include "harness/cluster/network/host_network.h"
#include "harness/cluster/network/port_guard.h"
#include "harness/cluster/remote/agent/serve_node.h"

namespace cleave {
namespace {

std::vector<NodePaths> PathsOfNodes(const Json& nodes) {
  std::vector<NodePaths> all;
  for (const Json& node : nodes) {
    NodePaths& paths = all.emplace_back();
    for (const Json& address : node.at("addresses")) {
      paths.addresses.push_back(IpAddress::Parse(address.get<std::string>()));
    }
    for (const Json& end : node.at("forwards")) {
      paths.forwards.emplace_back(IpAddress::Parse(end.at(0).get<std::string>()),
                                  end.at(1).get<uint16_t>());
    }
  }
  return all;
}

std::shared_ptr<HostNetwork> NetworkOfSession(const Json& session) {
  Json ways_in = session.value("ssh_clients", Json::array());
  for (const Json& address : session.at("controller")) ways_in.push_back(address);
  for (const Json& node : session.at("nodes")) {
    for (const Json& way_in : ways_in) {
      if (way_in != node.at("address")) continue;
      throw std::runtime_error(
          Format("the controller or its jump host shares the address {} with a node, so a fault "
                 "would cut its own way in",
                 node.value("address", "")));
    }
  }
  return std::make_shared<HostNetwork>(PathsOfNodes(session.at("nodes")),
                                       session.at("node").get<int>());
}

Disturbance DisturbanceOfRequest(const Json& request) {
  return {.kind = static_cast<Disturbance::Kind>(request.at("kind").get<int>()),
          .share = request.at("share").get<double>(),
          .delay = std::chrono::milliseconds(request.at("delay").get<int64_t>()),
          .jitter = std::chrono::milliseconds(request.at("jitter").get<int64_t>()),
          .kilobits = request.at("kilobits").get<uint64_t>(),
          .checksum_fits = request.at("checksum_fits").get<bool>(),
          .seed = request.at("seed").get<uint64_t>()};
}

/// "links" and "packets" have an entry for each kind up to kHold, and a last one for cuts.
Json StateOfNetwork(const Network& network) {
  Json links, packets, held = Json::array();
  for (int i = 0; i <= Disturbance::kHold; ++i) {
    const auto kind = static_cast<Disturbance::Kind>(i);
    links.push_back(network.DisturbedLinks(kind));
    packets.push_back(network.DisturbedPackets(kind));
  }
  links.push_back(network.CutLinks());
  packets.push_back(network.DroppedPackets());
  for (const Link& link : network.DisturbedLinks(Disturbance::kHold)) {
    held.push_back({{"link", link}, {"packets", network.HeldPackets({&link, 1})}});
  }
  return {{"links", links}, {"packets", packets}, {"held", held}};
}

void ServePortGuard(Agent& agent) {
  auto admitted = agent.session().at("controller").get<std::vector<std::string>>();
  for (const Json& node : agent.session().at("nodes")) {
    admitted.push_back(node.at("address").get<std::string>());
  }
  const auto guard = std::make_shared<PortGuard>(agent.folder().filename(), admitted);
  agent.Add("guard-ports", [guard](const Json& request) {
    guard->Close(request.at("ports").get<std::vector<uint16_t>>());
    return Json();
  });
}

}  // namespace

void ServeNetwork(Agent& agent) {
  ServePortGuard(agent);
  std::shared_ptr<HostNetwork> network;
  try {
    network = NetworkOfSession(agent.session());
  } catch (const std::exception& error) {
    agent.Lacks("network", error.what());
    agent.Lacks("packet sockets", error.what());
    return;
  }
  if (!network->why_no_relay().empty()) agent.Lacks("packet sockets", network->why_no_relay());
  agent.Add("paths", [network](const Json& nodes) {
    network->SetPaths(PathsOfNodes(nodes));
    return Json();
  });
  agent.Add("cut", [network](const Json& request) {
    network->Cut(request.at("links").get<std::vector<Link>>());
    return Json();
  });
  agent.Add("disturb", [network](const Json& request) {
    network->Disturb(DisturbanceOfRequest(request), request.at("links").get<std::vector<Link>>());
    return Json();
  });
  agent.AddState("network", [network] { return StateOfNetwork(*network); });
}

}  // namespace cleave
