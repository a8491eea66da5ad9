// Keeps the clients away from somebody else's server on another machine. They would take it for the
// test's own, which fails to start only a moment later.
#pragma once

#include "harness/base/format.h"
#include "harness/run/client.h"
#include "harness/run/cluster.h"
#include "harness/run/faults/finish_within.h"

namespace cleave {

/// Throws if a program listens on this TCP port of a remote node's address, or if a connection to
/// that port leads elsewhere. A NAT rule forwards a port without any socket.
inline asio::awaitable<void> RequireFreePort(Node& node, uint16_t port) {
  constexpr std::chrono::seconds kConnectTime{2};
  if (!node.site().remote) co_return;
  const Json task = {{"do", "free-port"}, {"port", port}};
  co_await node.Perform(task);
  const asio::ip::tcp::endpoint end(asio::ip::make_address(node.address()), port);
  asio::ip::tcp::socket trial(co_await asio::this_coro::executor);
  try {
    co_await FinishWithin(kConnectTime, trial.async_connect(end, asio::use_awaitable));
  } catch (const boost::system::system_error&) {  // Nothing accepts it, as it should be.
    co_return;
  } catch (const StoreError&) {  // A firewall drops the packets, and so those of clients too.
    co_return;
  }
  throw std::runtime_error(
      Format("another server answers at port {} of {}, to which the machine may forward that port; "
             "remove the forwarding, or use another port",
             port, node.address()));
}

}  // namespace cleave
