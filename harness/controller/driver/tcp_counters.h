// Asks the kernel how much data the TCP connections of this network namespace have carried: see
// sock_diag(7). That costs their programs nothing, and needs no privileges.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/cluster/network/netlink.h"

namespace cleave {

struct TcpCount {
  uint64_t cookie = 0;              // names the socket for good: see CookieOfSocket
  uint32_t sent = 0, received = 0;  // segments with data
  bool closed = false;              // These are its last counts.
};

uint64_t CookieOfSocket(int socket);

class TcpCounters {
 public:
  /// Throws std::system_error if the kernel lacks sock_diag for TCP.
  TcpCounters();

  /// All open connections, and those that were closed since the last call. The kernel forgets
  /// closed ones if there are more than a few hundred.
  std::vector<TcpCount> Read();

 private:
  NetlinkSocket open_, closed_;
};

}  // namespace cleave
