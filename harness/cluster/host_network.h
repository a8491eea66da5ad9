// One host's part of a network: it drops or disturbs the packets that arrive from other nodes.
// The sender notices nothing, as on a real network. Methods take all links of the cluster, and
// report those that end here.
//
// Invariant: nothing outlives this process. The kernel removes the table and the queue with their
// sockets, also after SIGKILL. No other table, route or interface is changed.
#pragma once

#include "harness/cluster/nftables.h"
#include "harness/cluster/packet_queue.h"
#include "harness/cluster/packet_relay.h"

namespace cleave {

/// Works in the net namespace in which it is made. Used by one thread.
class HostNetwork : public Network {
 public:
  /// `addresses` are those of all nodes. Throws with the reason if links cannot be cut here.
  HostNetwork(const std::vector<std::string>& addresses, int self);
  /// Why Disturb throws, or "".
  const std::string& why_no_relay() const { return why_no_relay_; }

  void Cut(std::span<const Link> links) override;
  std::vector<Link> CutLinks() const override { return ListLinks("cut"); }
  uint64_t DroppedPackets() const override { return nftables_.DroppedPackets("cut"); }
  void Disturb(const Disturbance& disturbance, std::span<const Link> links) override;
  std::vector<Link> DisturbedLinks(Disturbance::Kind kind) const override;
  uint64_t DisturbedPackets(Disturbance::Kind kind) const override { return disturbed_[kind]; }
  uint64_t HeldPackets(std::span<const Link> links) const override;

 private:
  void CheckAddresses() const;
  std::vector<Link> Arriving(std::span<const Link> links) const;
  void SetLinks(const std::string& set, std::span<const Link> links);
  std::vector<Link> ListLinks(const std::string& set) const;

  std::vector<IpAddress> nodes_;
  const int self_;
  std::vector<Link> cut_;  // in the whole cluster
  std::string why_no_relay_;
  std::shared_ptr<PacketQueue> queue_;
  mutable Nftables nftables_;
  DisturbedCounts disturbed_ = {};
  std::unique_ptr<PacketRelay> relay_;  // while links are disturbed
};

}  // namespace cleave
