// Disturbs packets on the links of a local network. The bridge drops them, and a relay in this
// process carries copies of them instead. This needs no netem, which many kernels lack.
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <cstring>
#include <set>

#include "harness/cluster/network/local_network.h"
#include "harness/cluster/network/net_namespace.h"

namespace cleave {
namespace {

/// Without offloading, a node sends packets as they are on a wire: at most 1,500 bytes, and with a
/// checksum. With it, the kernel saves both between namespaces.
void SetOffloading(const std::vector<ScopedFd>& namespaces, bool on) {
  for (const ScopedFd& node : namespaces) {
    const InNetNamespace inside(node.get());
    const ScopedFd socket(Checked(::socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0), "socket"));
    ethtool_value value = {ETHTOOL_STXCSUM, on};
    ifreq request = {};
    strcpy(request.ifr_name, "eth0");
    request.ifr_data = reinterpret_cast<char*>(&value);
    Checked(ioctl(socket.get(), SIOCETHTOOL, &request), "setting the offloading of a node");
  }
}

/// Copies of what enters the bridge, which must drop the originals.
class BridgeWire : public Wire {
 public:
  int fd() const override { return socket_.fd(); }
  std::optional<Frame> Next() override {
    const auto frame = socket_.Next();
    if (!frame) return std::nullopt;
    return Frame{frame->interface - LocalNetwork::Port(0), frame->bytes, nullptr};
  }
  bool IsFor(int node, Bytes frame) const override { return LocalNetwork::IsFor(node, frame); }
  void Send(int to, Bytes frame, const Ticket&) override {
    socket_.Send(LocalNetwork::Port(to), frame);
  }

 private:
  PacketSocket socket_;
};

}  // namespace

/// The bridge drops the originals before the relay sees copies, and until it sees no more. So no
/// packet arrives both ways. Those that come in between, for less than a millisecond, are lost.
void LocalNetwork::Disturb(const Disturbance& disturbance, std::span<const Link> links) {
  if (!links.empty()) {
    if (!relay_) SetOffloading(namespaces_, false);
    const std::vector<Link> before = relay_ ? relay_->Links() : std::vector<Link>();
    std::set<Link> relayed(before.begin(), before.end());
    relayed.insert(links.begin(), links.end());
    SetLinks("relayed", std::vector<Link>(relayed.begin(), relayed.end()));
    if (!relay_) {
      relay_ = std::make_unique<PacketRelay>(disturbed_, std::make_shared<BridgeWire>());
      relay_->Cut(CutLinks());
    }
  }
  if (relay_) relay_->Disturb(disturbance, links);
  const std::vector<Link> left = relay_ ? relay_->Links() : std::vector<Link>();
  if (left.empty() && relay_) relay_->AddLost(&lost_in_relays_);
  if (left.empty()) relay_.reset();
  SetLinks("relayed", left);
  if (!relay_) SetOffloading(namespaces_, true);
}

std::vector<Link> LocalNetwork::DisturbedLinks(Disturbance::Kind kind) const {
  const std::vector<Link> relayed = ListLinks("relayed");
  if (!relay_) return relayed;
  const std::vector<Link> asked = relay_->Links(kind);
  std::vector<Link> links;
  std::set_intersection(relayed.begin(), relayed.end(), asked.begin(), asked.end(),
                        std::back_inserter(links));
  return links;
}

uint64_t LocalNetwork::DisturbedPackets(Disturbance::Kind kind) const { return disturbed_[kind]; }

uint64_t LocalNetwork::HeldPackets(std::span<const Link> links) const {
  return relay_ ? relay_->Held(links) : 0;
}

}  // namespace cleave
