// One host's part of a network: it drops or disturbs the packets that arrive from other nodes.
// The sender notices nothing, as on a real network. Methods take all links of the cluster, and
// report those that end here.
//
// Invariant: nothing outlives this process. The kernel removes the tables and the queue with their
// sockets, also after SIGKILL. No other table, route or interface is changed.
#pragma once

#include <map>

#include "harness/cluster/network/nftables.h"
#include "harness/cluster/network/packet_queue.h"
#include "harness/cluster/network/packet_relay.h"

namespace cleave {

/// The ways to and from one node.
struct NodePaths {
  std::vector<IpAddress> addresses = {};  // the main one first; none: another node has taken them
  /// Addresses with ports at which another machine forwards to the node, as a container engine does
  /// for published ports. What comes that way has lost its source, so the sender must drop it.
  /// Only cuts do so.
  std::vector<std::pair<IpAddress, uint16_t>> forwards = {};
};

/// Works in the net namespace in which it is made. Used by one thread.
class HostNetwork : public Network {
 public:
  /// Throws with the reason if links cannot be cut here.
  HostNetwork(std::vector<NodePaths> nodes, int self);
  /// Why Disturb throws, or "".
  const std::string& why_no_relay() const { return why_no_relay_; }
  /// The faults in force move to these paths.
  void SetPaths(std::vector<NodePaths> nodes);

  void Cut(std::span<const Link> links) override;
  std::vector<Link> CutLinks() const override { return ListLinks("cut", cut_); }
  uint64_t DroppedPackets() const override;
  void Disturb(const Disturbance& disturbance, std::span<const Link> links) override;
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override;
  uint64_t DisturbedPackets(Disturbance::Kind kind) const override { return disturbed_[kind]; }
  uint64_t HeldPackets(std::span<const Link> links) const override;

 private:
  void CheckAddresses() const;
  std::vector<Link> Arriving(std::span<const Link> links) const;
  std::vector<Link> Relayed() const { return relay_ ? relay_->Links() : std::vector<Link>(); }
  void SetLinks(const std::string& set, std::span<const Link> links);
  void CutForwards();
  std::vector<Link> ListLinks(const std::string& set, std::span<const Link> asked) const;

  std::vector<NodePaths> nodes_;
  const int self_;
  std::vector<Link> cut_;  // in the whole cluster
  std::string why_no_relay_;
  std::shared_ptr<PacketQueue> queue_;
  mutable std::map<size_t, Nftables> tables_;  // by the size of this host's addresses: 4, 16
  DisturbedCounts disturbed_ = {};
  std::unique_ptr<PacketRelay> relay_;  // while links are disturbed
};

}  // namespace cleave
