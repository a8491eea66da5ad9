// The network of a local cluster: a net namespace with one interface for each node, a bridge that
// joins the nodes and the controller, and the nftables table that cuts links, or hands their
// packets to a relay that disturbs them.
//
// Invariant: while no link is cut, every node reaches every other by static neighbour and
// forwarding entries. Nothing is learned, so nothing can be forgotten during a fault.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/network/netlink.h"
#include "harness/cluster/network/nftables.h"
#include "harness/cluster/network/packet_relay.h"
#include "harness/run/cluster.h"
#include "harness/run/nodes/localhost_network.h"
#include "harness/run/nodes/powered_network.h"

namespace cleave {

class LocalhostRouter;

/// The bridge's ports are named after their nodes, n1 … nN. Inside a node the interface is eth0.
/// Used by one thread. The net namespaces live as long as this object.
class LocalNetwork : public Network, public LocalhostNetwork, public PoweredNetwork {
 public:
  /// Throws std::system_error or std::runtime_error, after removing what it has made.
  explicit LocalNetwork(int nodes);
  ~LocalNetwork() override;

  static std::string Address(int node);
  static std::string ControllerAddress();
  /// The index of the bridge's port that leads to the node.
  static int Port(int node);
  /// Whether an Ethernet frame is addressed to the node.
  static bool IsFor(int node, std::span<const uint8_t> frame);
  int net_namespace(int node) const { return namespaces_[node].get(); }

  void Cut(std::span<const Link> links) override;
  std::vector<Link> CutLinks() const override;
  uint64_t DroppedPackets() const override;
  std::map<Link, LinkTraffic> Traffic() const override;
  void ShareLocalhost() override;
  void SetPower(int node, bool on) override;

  // In local_disturbances.cc.
  void Disturb(const Disturbance& disturbance, std::span<const Link> links) override;
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override;
  uint64_t DisturbedPackets(Disturbance::Kind kind) const override;
  uint64_t HeldPackets(std::span<const Link> links) const override;

 private:
  /// Replaces the links in one of the table's sets.
  void SetLinks(const std::string& set, std::span<const Link> links);
  std::vector<Link> ListLinks(const std::string& set) const;
  void Build(int nodes);
  void AddNode(int node, int nodes);
  void Remove();

  NetlinkSocket netlink_;
  mutable Nftables nftables_;
  std::vector<ScopedFd> namespaces_;
  std::unique_ptr<LocalhostRouter> localhost_;
  std::set<int> without_power_;
  bool counts_links_ = false;
  std::map<Link, uint64_t> lost_in_relays_;  // in those that have ended
  DisturbedCounts disturbed_ = {};
  std::unique_ptr<PacketRelay> relay_;  // while links are disturbed
};

}  // namespace cleave
