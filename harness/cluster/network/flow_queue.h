// The first packet of each TCP connection or UDP flow, which waits in an NFQUEUE until it is given
// an address. Nftables::CreateTranslation has the rules that queue it and that use the address.
#pragma once

#include <cstdint>
#include <optional>

#include "harness/cluster/network/netlink.h"

namespace cleave {

/// Addresses and ports are big-endian, as in a packet. A flow of IPv6 leads from ::1 to ::1, and
/// has only their last words.
struct NewFlow {
  bool udp = false, ipv6 = false;
  uint32_t source = 0, destination = 0;
  uint16_t source_port = 0, port = 0;
};

/// Serves the net namespace that the calling thread is in when it is made.
class FlowQueue {
 public:
  static constexpr uint16_t kNumber = 1;
  static constexpr uint32_t kUnchanged = 0, kRefused = UINT32_MAX;

  struct Waiting {
    enum Stage { kLeaves, kArrives, kIsDelivered };

    uint32_t id = 0;
    Stage stage = kLeaves;
    NewFlow flow;
  };

  /// Throws std::system_error if the kernel refuses.
  explicit FlowQueue(uint16_t number = kNumber);
  int fd() const { return netlink_.fd(); }
  /// Does not block.
  std::optional<Waiting> Next();
  /// The address replaces the flow's destination, or at kIsDelivered its source. Without an address
  /// the packet is dropped, and the flow's next packet waits here again.
  void Decide(const Waiting& packet, std::optional<uint32_t> address);

 private:
  uint16_t number_;
  NetlinkSocket netlink_{NETLINK_NETFILTER};
};

}  // namespace cleave
