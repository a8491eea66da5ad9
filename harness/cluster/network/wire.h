// Where a PacketRelay gets packets and sends them on: the bridge of a local cluster, or the
// PacketQueue of a host.
#pragma once

#include <memory>
#include <optional>

#include "harness/cluster/network/packet_socket.h"

namespace cleave {

/// Nodes are named by their index. One thread at a time uses it.
class Wire {
 public:
  /// Stands for a packet that waits in the kernel. The packet is dropped with the last copy of its
  /// ticket, unless it was sent. A ticket must not outlive its wire.
  using Ticket = std::shared_ptr<void>;
  struct Frame {
    int from;
    Bytes bytes;  // from the Ethernet header on; valid until the next call
    Ticket ticket;
  };

  virtual ~Wire() = default;
  virtual int fd() const = 0;  // readable when a frame waits
  virtual std::optional<Frame> Next() = 0;
  virtual bool IsFor(int node, Bytes frame) const = 0;
  virtual void Send(int to, Bytes frame, const Ticket& ticket) = 0;
};

}  // namespace cleave
