// The nftables table that drops packets between ports of the bridge. It speaks netlink to the
// kernel. libnftables is GPL-2 only, so it cannot be distributed in one program with Graphviz, and
// the nft program is not on every machine. In nft's syntax, each set of links is:
//
//   set NAME { type iface_index . iface_index; }
//   chain NAME { type filter hook forward priority N; iif . oif @NAME counter drop; }
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "harness/cluster/netlink.h"

namespace cleave {

/// The interface indices through which a packet enters and leaves the bridge.
struct PortPair {
  int32_t in = 0, out = 0;
};

/// Talks to the net namespace that the calling thread is in when it is made. Not thread-safe. All
/// methods throw std::system_error when the kernel refuses.
class Nftables {
 public:
  /// Makes the table with these empty sets. The first set that holds a packet's link counts it.
  void Create(const std::vector<std::string>& sets, uint32_t most_links);
  void Delete();
  /// Replaces the links of a set, atomically for up to 9,000 links.
  void Replace(const std::string& set, std::span<const PortPair> links);
  std::vector<PortPair> List(const std::string& set);
  uint64_t DroppedPackets(const std::string& set);

 private:
  void Commit(std::vector<NetlinkRequest> changes, const std::string& what);

  NetlinkSocket netlink_{NETLINK_NETFILTER};
};

}  // namespace cleave
