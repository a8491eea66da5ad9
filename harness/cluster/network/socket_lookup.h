// Asks the kernel whether a socket would take a flow: see sock_diag(7). That takes microseconds,
// while a read of /proc/net/tcp walks the connections of the whole machine.
#pragma once

#include <linux/inet_diag.h>

#include "harness/cluster/network/flow_queue.h"

namespace cleave {

/// Serves the net namespace that the calling thread is in when it is made.
class SocketLookup {
 public:
  /// Throws std::system_error if the kernel cannot list sockets.
  SocketLookup();
  bool Takes(const NewFlow& flow);
  /// The address in 127.0.0.0/8 to which the flow's port is bound.
  std::optional<uint32_t> LoopbackAddressFor(const NewFlow& flow);
  /// The sockets of both families that wait for flows, on this port or on any.
  std::vector<inet_diag_msg> Listeners(bool udp, uint16_t port = 0);

 private:
  NetlinkSocket netlink_{NETLINK_SOCK_DIAG};
};

}  // namespace cleave
