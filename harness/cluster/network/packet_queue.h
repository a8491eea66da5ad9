// The packets that a host's rules hand to this process on arrival (NFQUEUE). An unchanged packet
// goes on from where it waited, so the host's firewall and NAT treat it as always. A copy or a
// changed packet is sent through a raw socket, and arrives on the loopback interface.
#pragma once

#include <map>
#include <mutex>
#include <vector>

#include "harness/cluster/network/ip_address.h"
#include "harness/cluster/network/netlink.h"
#include "harness/cluster/network/wire.h"

namespace cleave {

class PacketQueue : public Wire {
 public:
  /// Takes a queue that nobody has. Throws std::system_error if the kernel refuses.
  PacketQueue(const std::vector<IpAddress>& own, int self);
  /// The node of each address. Any thread may call it.
  void SetSenders(std::map<std::string, int> senders);
  uint16_t number() const { return number_; }

  int fd() const override { return netlink_.fd(); }
  std::optional<Frame> Next() override;
  bool IsFor(int node, Bytes) const override { return node == self_; }
  void Send(int to, Bytes frame, const Ticket& ticket) override;

 private:
  struct Waiting;

  void Bind();
  NetlinkRequest Message(uint16_t type) const;
  void Decide(uint32_t id, uint32_t verdict);

  const int self_;
  std::mutex mutex_;  // for senders_
  std::map<std::string, int> senders_;
  std::map<int, ScopedFd> raw_;  // by family
  NetlinkSocket netlink_{NETLINK_NETFILTER};
  uint16_t number_ = 0xc1ea;  // far from those that people choose
  std::vector<char> buffer_;
};

}  // namespace cleave
