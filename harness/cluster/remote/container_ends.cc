// See container_ends.h. The functions take copies, because a constant Json has no operator[] for
// missing members, and engines differ in what they leave out.
#include "harness/cluster/remote/container_ends.h"

#include <algorithm>

namespace cleave {
namespace {

constexpr const char* kAddressMembers[] = {"IPAddress", "GlobalIPv6Address"};

std::string InspectedText(const Json& json) {
  return json.is_string() ? json.get<std::string>() : "";
}

uint16_t InspectedPort(const std::string& text) {
  return static_cast<uint16_t>(std::strtoul(text.c_str(), nullptr, 10));
}

/// Docker has what was asked for in IPAMConfig. Podman has it only in the command line.
bool HasFixedAddress(Json& network, const std::string& command, const std::string& address) {
  return (DumpJson(network["IPAMConfig"]) + command).contains(address + "\"");
}

bool HasFixedPort(Json& container, const std::string& port) {
  for (Json& bindings : container["HostConfig"]["PortBindings"]) {
    for (Json& binding : bindings) {
      if (binding["HostPort"] == port) return true;
    }
  }
  return false;
}

}  // namespace

std::vector<std::string> AddressesOfContainer(Json container) {
  std::vector<std::string> addresses;
  for (Json& network : container["NetworkSettings"]["Networks"]) {
    for (const char* member : kAddressMembers) addresses.push_back(InspectedText(network[member]));
  }
  std::erase(addresses, "");
  return addresses;
}

std::vector<PublishedPort> PortsOfContainer(Json container) {
  std::vector<PublishedPort> ports;
  for (const auto& inner : container["NetworkSettings"]["Ports"].items()) {
    for (Json outer : inner.value()) {
      std::string address = InspectedText(outer["HostIp"]);
      if (address == "0.0.0.0" || address == "::") address.clear();
      ports.push_back({address, InspectedPort(InspectedText(outer["HostPort"])),
                       InspectedPort(inner.key()), inner.key().ends_with("/tcp")});
    }
  }
  return ports;
}

Json ForwardsOfContainer(Json container, std::vector<std::string> machine) {
  for (Json& network : container["NetworkSettings"]["Networks"]) {
    machine.push_back(InspectedText(network["Gateway"]));
    machine.push_back(InspectedText(network["IPv6Gateway"]));
  }
  Json forwards = Json::array();
  for (const PublishedPort& port : PortsOfContainer(container)) {
    for (const std::string& address : port.address.empty() ? machine : std::vector{port.address}) {
      if (address.empty() || address.starts_with("127.") || address == "::1") continue;
      const Json end = Json::array({address, port.outer});
      if (std::count(forwards.begin(), forwards.end(), end) == 0) forwards.push_back(end);
    }
  }
  return forwards;
}

NodeEnd EndOfContainer(Json first, Json now, NodeEnd end) {
  const bool runs = now["State"]["Status"] == "running" || now["State"]["Status"] == "paused";
  const auto become = [&](const std::string& host, uint16_t port) {
    const bool vacant = !runs || host.empty();
    return vacant ? NodeEnd{end.host, end.port, true} : NodeEnd{host, port, false};
  };
  // Not within the loop, because a new member would move the object that the loop is in.
  const std::string command = DumpJson(first["Config"]["CreateCommand"]);
  for (const auto& network : first["NetworkSettings"]["Networks"].items()) {
    for (const char* member : kAddressMembers) {
      if (end.host.empty() || network.value()[member] != end.host) continue;
      if (HasFixedAddress(network.value(), command, end.host)) return end;
      return become(InspectedText(now["NetworkSettings"]["Networks"][network.key()][member]),
                    end.port);
    }
  }
  const std::string port = std::to_string(end.port);
  if (HasFixedPort(first, port)) return end;
  for (const auto& inner : first["NetworkSettings"]["Ports"].items()) {
    for (size_t i = 0; inner.key().ends_with("/tcp") && i < inner.value().size(); ++i) {
      if (inner.value()[i]["HostPort"] != port) continue;
      const uint16_t outer =
          InspectedPort(InspectedText(now["NetworkSettings"]["Ports"][inner.key()][i]["HostPort"]));
      return become(outer == 0 ? "" : end.host, outer);
    }
  }
  return end;
}

}  // namespace cleave
