// Asks the kernel how much data the TCP connections of this network namespace have carried: see
// sock_diag(7). That costs their programs nothing, and needs no privileges.
#pragma once

#include <linux/inet_diag.h>

#include <cstdint>
#include <optional>
#include <vector>

#include "harness/cluster/network/flow_queue.h"

namespace cleave {

struct TcpCount {
  inet_diag_msg socket = {};
  uint32_t sent = 0, received = 0;  // segments with data

  /// Names the socket for good: see CookieOfSocket.
  uint64_t cookie() const {
    return uint64_t{socket.id.idiag_cookie[1]} << 32 | socket.id.idiag_cookie[0];
  }
};

uint64_t CookieOfSocket(int socket);

/// For one thread at a time.
class TcpCounters {
 public:
  /// Throws std::system_error if the kernel lacks sock_diag for TCP.
  TcpCounters();

  /// These two take microseconds. They return nothing if the connection is closed.
  std::optional<TcpCount> Of(const inet_diag_msg& socket);
  std::optional<TcpCount> OfSender(const NewFlow& flow);
  /// For this, the kernel walks a table that is as large as the machine's memory allows.
  std::vector<TcpCount> All();
  /// The last counts of the connections that were closed since the last call. The kernel forgets
  /// them if there are more than a few hundred.
  std::vector<TcpCount> Closed();

 private:
  NetlinkSocket open_, closed_;
};

}  // namespace cleave
