// What a container's `inspect` says about the ways to it. Engines hand out addresses and published
// ports anew at each start, unless the user has fixed them.
#pragma once

#include <string>
#include <vector>

#include "harness/base/json.h"
#include "harness/run/faults/moving_node.h"

namespace cleave {

struct PublishedPort {
  std::string address = {};  // on the engine's machine; "": all
  uint16_t outer = 0, inner = 0;
  bool tcp = true;
};

/// The addresses in all networks.
std::vector<std::string> AddressesOfContainer(Json container);
std::vector<PublishedPort> PortsOfContainer(Json container);

/// [[address, port], …] at which other containers reach this one through the engine's machine.
/// `machine` has addresses of that machine beside the gateways.
Json ForwardsOfContainer(Json container, std::vector<std::string> machine);

/// MovingNode::EndNow for a container that was `first` and is `now`.
NodeEnd EndOfContainer(Json first, Json now, NodeEnd end);

}  // namespace cleave
