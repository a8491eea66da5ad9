// Where the server of a local node listens, as the kernel tells it.
#pragma once

#include <cstdint>
#include <set>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

struct NodeListener {
  bool udp = false;
  uint16_t port = 0;
  std::string address;  // "": all of the node's

  bool OnLoopback() const { return address.starts_with("127.") || address == "::1"; }
  auto operator<=>(const NodeListener&) const = default;
};

/// Empty if nothing runs on the node, or if it is another machine.
std::set<NodeListener> ListenersOf(const Node& node);

/// "listens on 127.0.0.1:9001, *:7946/udp", or "listens on no port".
std::string ListenersInWords(const Node& node);

}  // namespace cleave
