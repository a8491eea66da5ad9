// See host_network.h.
#include "harness/cluster/network/host_network.h"

#include <algorithm>

#include "harness/base/format.h"

namespace cleave {

HostNetwork::HostNetwork(std::vector<NodePaths> nodes, int self)
    : nodes_(std::move(nodes)), self_(self) {
  CheckAddresses();
  for (const IpAddress& own : nodes_[self].addresses) {
    const auto [table, is_new] = tables_.try_emplace(own.bytes.size());
    try {
      if (is_new) table->second.CreateOnHost(own.bytes.size());
    } catch (const std::system_error& error) {
      const bool taken = error.code().value() == EEXIST || table->second.Exists();
      throw std::runtime_error(
          taken ? "it has an nftables table \"cleave\" already, so another run is using it"
                : Format("{}; this needs CAP_NET_ADMIN and Linux 5.12", error.what()));
    }
  }
  try {
    queue_ = std::make_shared<PacketQueue>(nodes_[self].addresses, self);
    for (auto& [size, table] : tables_) table.QueueArrivals(queue_->number());
  } catch (const std::system_error& error) {
    why_no_relay_ = Format("{}; this needs CAP_NET_RAW and NFQUEUE", error.what());
  }
  SetPaths(nodes_);
}

/// The rules know a link only by the addresses of its two nodes.
void HostNetwork::CheckAddresses() const {
  const std::vector<IpAddress>& own = nodes_.at(self_).addresses;
  if (!own.at(0).IsOfThisMachine()) {
    throw std::runtime_error(
        Format("none of its interfaces has the address {}; give the address that the nodes use "
               "among themselves",
               own[0].Text()));
  }
  const auto from_own = [&own](const IpAddress& peer) {
    return std::ranges::contains(own, peer.Source().value_or(IpAddress{}));
  };
  for (const NodePaths& node : nodes_) {
    if (&node == &nodes_[self_] || node.addresses.empty()) continue;
    const IpAddress& peer = node.addresses[0];
    if (peer.IsOfThisMachine()) {
      throw std::runtime_error(Format("it shares the address {} with another node", peer.Text()));
    }
    const std::optional<IpAddress> source = peer.Source();
    if (source && !from_own(peer)) {
      throw std::runtime_error(Format("it sends to {} from {}, and not from its address {}",
                                      peer.Text(), source->Text(), own[0].Text()));
    }
    // Every link-local address has a route, wherever it is.
    const auto routed = [&](const IpAddress& any) {
      return !any.Text().starts_with("fe80:") && from_own(any);
    };
    if (std::ranges::none_of(node.addresses, routed)) {
      throw std::runtime_error(Format("it has no route to {}", peer.Text()));
    }
  }
}

void HostNetwork::SetPaths(std::vector<NodePaths> nodes) {
  nodes_ = std::move(nodes);
  std::map<std::string, int> senders;
  for (int node = 0; node < std::ssize(nodes_); ++node) {
    for (const IpAddress& address : nodes_[node].addresses) senders[address.bytes] = node;
  }
  if (queue_) queue_->SetSenders(std::move(senders));
  const Link to_itself = {self_, self_};
  SetLinks("own", {&to_itself, 1});
  SetLinks("cut", cut_);
  CutForwards();
  SetLinks("relayed", Relayed());
}

std::vector<Link> HostNetwork::Arriving(std::span<const Link> links) const {
  std::vector<Link> arriving(links.begin(), links.end());
  std::erase_if(arriving, [this](const Link& link) { return link.second != self_; });
  return arriving;
}

void HostNetwork::SetLinks(const std::string& set, std::span<const Link> links) {
  std::map<size_t, std::vector<std::string>> sources;
  for (const Link& link : Arriving(links)) {
    for (const IpAddress& address : nodes_.at(link.first).addresses) {
      sources[address.bytes.size()].push_back(address.bytes);
    }
  }
  for (auto& [size, table] : tables_) table.ReplaceKeys(set, sources[size]);
}

void HostNetwork::CutForwards() {
  std::map<size_t, std::vector<std::string>> from, to;
  for (const auto& [sender, receiver] : cut_) {
    if (sender != self_ && receiver != self_) continue;
    for (const auto& [address, port] : nodes_.at(sender == self_ ? receiver : sender).forwards) {
      const char padded[4] = {static_cast<char>(port >> 8), static_cast<char>(port), 0, 0};
      (sender == self_ ? to : from)[address.bytes.size()].push_back(address.bytes +
                                                                    std::string(padded, 4));
    }
  }
  for (auto& [size, table] : tables_) {
    table.ReplaceKeys("from_forward", from[size]);
    table.ReplaceKeys("to_forward", to[size]);
  }
}

/// A node without an address can send nothing, so its link counts as it was asked for.
std::vector<Link> HostNetwork::ListLinks(const std::string& set,
                                         std::span<const Link> asked) const {
  std::set<std::string> sources;
  for (auto& [size, table] : tables_) {
    for (std::string& key : table.ListKeys(set)) sources.insert(std::move(key));
  }
  const auto struck = [&](const IpAddress& address) { return sources.contains(address.bytes); };
  std::vector<Link> links;
  for (int from = 0; from < std::ssize(nodes_); ++from) {
    const std::vector<IpAddress>& addresses = nodes_[from].addresses;
    if (addresses.empty() ? std::ranges::count(asked, Link(from, self_)) > 0
                          : std::ranges::any_of(addresses, struck)) {
      links.emplace_back(from, self_);
    }
  }
  return links;
}

void HostNetwork::Cut(std::span<const Link> links) {
  SetLinks("cut", links);
  cut_.assign(links.begin(), links.end());
  CutForwards();
  if (relay_) relay_->Cut(cut_);
}

uint64_t HostNetwork::DroppedPackets() const {
  uint64_t sum = 0;
  for (auto& [size, table] : tables_) {
    sum += table.DroppedPackets("cut") + table.DroppedPackets("to_forward");
  }
  return sum;
}

void HostNetwork::Disturb(const Disturbance& disturbance, std::span<const Link> links) {
  const std::vector<Link> arriving = Arriving(links);
  if (!relay_) {
    if (arriving.empty()) return;
    if (!why_no_relay_.empty()) throw std::runtime_error(why_no_relay_);
    while (queue_->Next()) continue;  // These are from the end of the last disturbance.
    relay_ = std::make_unique<PacketRelay>(disturbed_, queue_);
    relay_->Cut(cut_);
  }
  relay_->Disturb(disturbance, arriving);
  const std::vector<Link> left = relay_->Links();
  SetLinks("relayed", left);
  if (left.empty()) relay_.reset();
}

std::vector<Link> HostNetwork::DisturbedLinks(Disturbance::Kind kind) const {
  std::vector<Link> links = ListLinks("relayed", Relayed());
  if (!relay_) return links;
  const std::vector<Link> asked = relay_->Links(kind);
  std::erase_if(links, [&](const Link& link) { return !std::ranges::contains(asked, link); });
  return links;
}

uint64_t HostNetwork::HeldPackets(std::span<const Link> links) const {
  return relay_ ? relay_->Held(links) : 0;
}

}  // namespace cleave
