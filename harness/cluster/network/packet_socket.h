// Copies of all frames that come in through the interfaces of this net namespace, and a way to send
// frames out. The kernel writes the copies into a ring of shared memory: see packet(7).
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>

#include "harness/base/scoped_fd.h"

namespace cleave {

using Bytes = std::span<const uint8_t>;

/// Used by one thread. Frames arrive from its construction on.
class PacketSocket {
 public:
  struct Frame {
    int interface;
    Bytes bytes;  // from the Ethernet header on; valid until the next call
  };

  /// Throws std::system_error if the kernel refuses.
  PacketSocket();
  ~PacketSocket();
  PacketSocket(const PacketSocket&) = delete;
  PacketSocket& operator=(const PacketSocket&) = delete;

  int fd() const { return fd_.get(); }  // readable when a frame waits
  /// The next frame that waits, or nothing. Frames that do not fit into the ring are lost.
  std::optional<Frame> Next();
  /// A frame that the interface cannot take is lost, as on a real network.
  void Send(int interface, Bytes frame);

 private:
  ScopedFd fd_;
  uint8_t* ring_;
  size_t next_ = 0;    // the slot that the kernel fills next
  bool held_ = false;  // whether the slot before it is ours: the last call returned it
};

}  // namespace cleave
