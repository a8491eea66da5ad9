// Keeps the clients away from somebody else's server on another machine. They would take it for the
// test's own, which fails to start only a moment later.
#pragma once

#include "harness/run/cluster.h"

namespace cleave {

/// Throws if a program listens on this TCP port of a remote node's address.
inline asio::awaitable<void> RequireFreePort(Node& node, uint16_t port) {
  const Json task = {{"do", "free-port"}, {"port", port}};
  if (node.site().remote) co_await node.Perform(task);
}

}  // namespace cleave
