// The nftables table that drops packets between ports of the bridge. It speaks netlink to the
// kernel. libnftables is GPL-2 only, so it cannot be distributed in one program with Graphviz, and
// the nft program is not on every machine. In nft's syntax, each set of links is:
//
//   set NAME { type iface_index . iface_index; }
//   chain NAME { type filter hook forward priority N; iif . oif @NAME counter drop; }
//
// On a host, the table has the flag "owner", so it ends with this object. It serves one family of
// addresses. Its chains see packets before connection tracking and NAT:
//
//   chain cut        { ip daddr @own ip saddr @cut drop; the same for multicast;
//                      ip saddr . th sport @from_forward drop }
//   chain to_forward { ip daddr . th dport @to_forward drop }   (for packets that leave)
//   chain relayed    { ip daddr @own ip saddr @relayed queue }
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <vector>

#include "harness/cluster/network/netlink.h"

namespace cleave {

/// The private address of IPv6 that ends with this one of IPv4. Both are big-endian.
std::array<uint32_t, 4> Ipv6Twin(uint32_t address);

/// The interface indices through which a packet enters and leaves the bridge.
struct PortPair {
  int32_t in = 0, out = 0;
};

/// Talks to the net namespace that the calling thread is in when it is made. Not thread-safe. All
/// methods throw std::system_error when the kernel refuses.
class Nftables {
 public:
  explicit Nftables(std::string table = "cleave") : table_(std::move(table)) {}

  /// Makes the table with these empty sets. The first set that holds a packet's link counts it.
  void Create(const std::vector<std::string>& sets, uint32_t most_links);
  /// After Create: from now on, the sets "dropped" and "passed" count the packets of each of these
  /// links that the set "cut" does and does not hold.
  void CountLinks(std::span<const PortPair> links);
  /// The packets of one of these two sets, by the ports. Empty before Linux 5.7.
  std::map<std::pair<int, int>, uint64_t> CountedPackets(const std::string& set);
  void Delete();
  /// Replaces the links of a set, atomically for up to 9,000 links.
  void Replace(const std::string& set, std::span<const PortPair> links);
  std::vector<PortPair> List(const std::string& set);
  /// The sum of the counters in the chain of this name.
  uint64_t DroppedPackets(const std::string& set);

  /// In place of Create. The keys of its sets are addresses of this size, 4 or 16 bytes. In the
  /// sets of forwards, a big-endian port and two zero bytes follow.
  void CreateOnHost(uint32_t address_size);
  /// Gives the chain "relayed" its rule.
  void QueueArrivals(uint16_t queue);
  /// In place of Create. Drops TCP and UDP to ports in the set "ports" (big-endian), unless they
  /// come from this host or an admitted address.
  void CreatePortFilter(std::span<const std::string> admitted);
  /// In place of Create, for LocalhostRouter. The first packet of a flow to loopback, or from
  /// outside to a node's `own` address, goes to the FlowQueue. NAT uses its mark as an address,
  /// unless that is 0. Addresses are big-endian. The table ends with this object.
  void CreateTranslation(uint32_t own, uint32_t controller);
  /// The same for flows to ::1, which cross the link between the twins of two addresses.
  void CreateIpv6Translation(uint32_t own);
  /// In place of Create, for ConnectionGate. Queues the first packet of each TCP connection that
  /// begins here, unless its socket has the mark `spared`.
  void CreateGate(bool ipv6, uint16_t queue, uint32_t spared);
  /// After CreateGate: leads a connection to this big-endian address if that is its packet's mark.
  void DivertMarked(uint32_t address);
  /// In place of Create. Refuses every packet that would leave through this big-endian gateway.
  void CreateDeadEnd(uint32_t gateway);
  void ReplaceKeys(const std::string& set, std::span<const std::string> keys);
  std::vector<std::string> ListKeys(const std::string& set);
  /// Whether the table is there, whoever made it.
  bool Exists();

 private:
  NetlinkRequest TableMessage(uint16_t type, uint16_t flags = 0) const;
  NetlinkRequest ElementMessage(uint16_t type, uint16_t flags, const std::string& set) const;
  NetlinkRequest NewElements(const std::string& set, std::span<const std::string> keys) const;
  NetlinkRequest NewOwnedTable() const;
  NetlinkRequest NewSet(const std::string& name, uint32_t id, size_t key, uint32_t size) const;
  NetlinkRequest NewChain(const std::string& name, uint32_t hook, uint32_t priority,
                          const char* type = "filter") const;
  /// These leave the list of expressions open.
  NetlinkRequest BeginRule(const std::string& set) const;
  NetlinkRequest MatchArrivals(const std::string& set, bool multicast) const;
  NetlinkRequest MatchForward(const std::string& chain, bool arrives) const;
  /// Refuses the datagrams that the FlowQueue has marked for that at this hook.
  void RefuseMarked(const std::string& chain, uint32_t hook);
  /// Ends the open rules with a verdict that queues the packet, and commits them.
  void CommitQueueing(std::vector<NetlinkRequest> rules, uint16_t queue);
  void Commit(std::vector<NetlinkRequest> changes, const std::string& what);

  std::string table_;
  NetlinkSocket netlink_{NETLINK_NETFILTER};
  uint8_t family_ = 7;  // NFPROTO_BRIDGE
};

}  // namespace cleave
