// See packet_queue.h. Without NFQA_CFG_F_GSO, the kernel queues packets as on a wire: small
// and with a checksum. So the interface's offloading stays as it is.
#include "harness/cluster/network/packet_queue.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink_queue.h>

#include <algorithm>
#include <cstring>

#include "harness/cluster/network/corrupt_packet.h"

namespace cleave {

struct PacketQueue::Waiting {
  explicit Waiting(PacketQueue& of) : queue(of) {}
  ~Waiting() {
    if (!sent) queue.Decide(id, NF_DROP);
  }

  PacketQueue& queue;
  uint32_t id = 0;  // big-endian
  std::vector<uint8_t> frame;
  bool sent = false;
};

/// The source, or else the destination.
static IpAddress AddressInFrame(Bytes frame, bool source) {
  const size_t size = frame[kEthernetHeader] >> 4 == 4 ? 4 : 16;
  const Bytes bytes =
      frame.subspan(kEthernetHeader + (size == 4 ? 12 : 8) + (source ? 0 : size), size);
  return {std::string(bytes.begin(), bytes.end())};
}

PacketQueue::PacketQueue(const std::vector<IpAddress>& own, int self)
    : self_(self), buffer_(1 << 17) {
  for (const IpAddress& address : own) {
    raw_[address.family()] = ScopedFd(Checked(
        socket(address.family(), SOCK_RAW | SOCK_CLOEXEC, IPPROTO_RAW), "making a raw socket"));
  }
  const int on = 1, room = 8 << 20;
  setsockopt(fd(), SOL_NETLINK, NETLINK_NO_ENOBUFS, &on, sizeof on);
  if (setsockopt(fd(), SOL_SOCKET, SO_RCVBUFFORCE, &room, sizeof room) != 0) {
    setsockopt(fd(), SOL_SOCKET, SO_RCVBUF, &room, sizeof room);
  }
  for (int attempts = 16;; ++number_) {
    try {
      Bind();
      return;
    } catch (const std::system_error&) {
      if (--attempts == 0) throw;
    }
  }
}

void PacketQueue::SetSenders(std::map<std::string, int> senders) {
  const std::lock_guard lock(mutex_);
  senders_ = std::move(senders);
}

NetlinkRequest PacketQueue::Message(uint16_t type) const {
  return NetlinkRequest(NFNL_SUBSYS_QUEUE << 8 | type, 0,
                        nfgenmsg{AF_UNSPEC, NFNETLINK_V0, htons(number_)});
}

void PacketQueue::Bind() {
  constexpr uint32_t kMostWaiting = 1 << 16;
  const nfqnl_msg_config_cmd command = {NFQNL_CFG_CMD_BIND, 0, 0};
  const nfqnl_msg_config_params whole = {htonl(0xffff), NFQNL_COPY_PACKET};
  NetlinkRequest request = Message(NFQNL_MSG_CONFIG);
  request.Add(NFQA_CFG_CMD, &command, sizeof command).Add(NFQA_CFG_PARAMS, &whole, sizeof whole);
  netlink_.Send(request.Add(NFQA_CFG_QUEUE_MAXLEN, htonl(kMostWaiting)), "binding an NFQUEUE");
}

void PacketQueue::Decide(uint32_t id, uint32_t verdict) {
  const nfqnl_msg_verdict_hdr header = {htonl(verdict), id};
  netlink_.Post(Message(NFQNL_MSG_VERDICT).Add(NFQA_VERDICT_HDR, &header, sizeof header));
}

std::optional<Wire::Frame> PacketQueue::Next() {
  for (ssize_t size; (size = recv(fd(), buffer_.data(), buffer_.size(), MSG_DONTWAIT)) > 0;) {
    nlmsghdr header;
    memcpy(&header, buffer_.data(), sizeof header);
    if (header.nlmsg_type != (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET)) continue;
    const std::string_view attributes =
        std::string_view(buffer_.data(), size).substr(sizeof header + sizeof(nfgenmsg));
    const std::string_view ip = NetlinkAttributes(attributes, {NFQA_PAYLOAD}).at(0);
    const auto waiting = std::make_shared<Waiting>(*this);
    NetlinkAttributes(attributes, {NFQA_PACKET_HDR})
        .at(0)
        .copy(reinterpret_cast<char*>(&waiting->id), sizeof waiting->id);
    waiting->frame.resize(kEthernetHeader + ip.size());
    std::copy(ip.begin(), ip.end(), waiting->frame.begin() + kEthernetHeader);
    const std::lock_guard lock(mutex_);
    const auto from = senders_.find(AddressInFrame(waiting->frame, true).bytes);
    if (from != senders_.end()) return Frame{from->second, waiting->frame, waiting};
  }
  return std::nullopt;
}

void PacketQueue::Send(int, Bytes frame, const Ticket& ticket) {
  auto* original = static_cast<Waiting*>(ticket.get());
  if (original != nullptr && frame.size() == original->frame.size()) {
    const size_t same =
        std::mismatch(frame.begin(), frame.end(), original->frame.begin()).first - frame.begin();
    if (same == frame.size() && !std::exchange(original->sent, true)) {
      return Decide(original->id, NF_ACCEPT);
    }
    // The host would have dropped a damaged IP header. A raw socket would mend its checksum.
    if (same < kEthernetHeader + (original->frame[kEthernetHeader] >> 4 == 4 ? 20 : 40)) return;
  }
  const IpAddress to = AddressInFrame(frame, false);
  const sockaddr_storage address = to.SocketAddress();
  const Bytes ip = frame.subspan(kEthernetHeader);
  (void)!sendto(raw_.at(to.family()).get(), ip.data(), ip.size(), MSG_DONTWAIT,
                reinterpret_cast<const sockaddr*>(&address), sizeof address);
}

}  // namespace cleave
