// See host_network.h.
#include "harness/cluster/host_network.h"

#include <algorithm>

namespace cleave {

HostNetwork::HostNetwork(const std::vector<std::string>& addresses, int self) : self_(self) {
  for (const std::string& address : addresses) nodes_.push_back(IpAddress::Parse(address));
  CheckAddresses();
  const std::string& own = nodes_[self].bytes;
  try {
    nftables_.CreateOnHost({"cut", "relayed"}, static_cast<uint32_t>(nodes_.size()), own);
    nftables_.DropArrivals("cut", own);
  } catch (const std::system_error& error) {
    const bool taken = error.code().value() == EEXIST || nftables_.Exists();
    throw std::runtime_error(
        taken ? "it has an nftables table \"cleave\" already, so another run is using it"
              : std::string(error.what()) + "; this needs CAP_NET_ADMIN and Linux 5.12");
  }
  try {
    queue_ = std::make_shared<PacketQueue>(nodes_, self);
    nftables_.QueueArrivals("relayed", own, queue_->number());
  } catch (const std::system_error& error) {
    why_no_relay_ = std::string(error.what()) + "; this needs CAP_NET_RAW and NFQUEUE";
  }
}

/// The rules know a link only by its two addresses.
void HostNetwork::CheckAddresses() const {
  const IpAddress& own = nodes_.at(self_);
  if (!own.IsOfThisMachine()) {
    throw std::runtime_error("none of its interfaces has the address " + own.Text() +
                             "; give the address that the nodes use among themselves");
  }
  for (const IpAddress& peer : nodes_) {
    if (&peer == &own) continue;
    if (peer.family() != own.family()) throw std::runtime_error("the nodes mix IPv4 and IPv6");
    if (peer.IsOfThisMachine()) {
      throw std::runtime_error("it shares the address " + peer.Text() + " with another node");
    }
    const std::optional<IpAddress> source = peer.Source();
    if (!source) throw std::runtime_error("it has no route to " + peer.Text());
    if (*source != own) {
      throw std::runtime_error("it sends to " + peer.Text() + " from " + source->Text() +
                               ", and not from its address " + own.Text());
    }
  }
}

std::vector<Link> HostNetwork::Arriving(std::span<const Link> links) const {
  std::vector<Link> arriving(links.begin(), links.end());
  std::erase_if(arriving, [this](const Link& link) { return link.second != self_; });
  return arriving;
}

void HostNetwork::SetLinks(const std::string& set, std::span<const Link> links) {
  std::vector<std::string> sources;
  for (const Link& link : Arriving(links)) sources.push_back(nodes_.at(link.first).bytes);
  nftables_.ReplaceKeys(set, sources);
}

std::vector<Link> HostNetwork::ListLinks(const std::string& set) const {
  const std::vector<std::string> sources = nftables_.ListKeys(set);
  std::vector<Link> links;
  for (int from = 0; from < std::ssize(nodes_); ++from) {
    if (std::ranges::count(sources, nodes_[from].bytes) > 0) links.emplace_back(from, self_);
  }
  return links;
}

void HostNetwork::Cut(std::span<const Link> links) {
  SetLinks("cut", links);
  cut_.assign(links.begin(), links.end());
  if (relay_) relay_->Cut(cut_);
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
  std::vector<Link> links = ListLinks("relayed");
  if (!relay_) return links;
  const std::vector<Link> asked = relay_->Links(kind);
  std::erase_if(links, [&](const Link& link) { return std::ranges::count(asked, link) == 0; });
  return links;
}

uint64_t HostNetwork::HeldPackets(std::span<const Link> links) const {
  return relay_ ? relay_->Held(links) : 0;
}

}  // namespace cleave
