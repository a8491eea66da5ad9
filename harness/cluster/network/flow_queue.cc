// The address travels from the verdict to the NAT rule in the packet's mark.
#include "harness/cluster/network/flow_queue.h"

#include <arpa/inet.h>
#include <linux/netfilter.h>
#include <linux/netfilter/nfnetlink_queue.h>

#include <cstring>

namespace cleave {
namespace {

NetlinkRequest FlowQueueMessage(uint16_t type, uint16_t queue) {
  return NetlinkRequest(NFNL_SUBSYS_QUEUE << 8 | type, 0,
                        nfgenmsg{AF_UNSPEC, NFNETLINK_V0, htons(queue)});
}

template <class T>
T FieldOfPacket(std::string_view bytes, size_t offset) {
  T value = {};
  if (offset + sizeof value <= bytes.size()) memcpy(&value, &bytes[offset], sizeof value);
  return value;
}

NewFlow FlowOfPacket(std::string_view ip) {
  if (FieldOfPacket<uint8_t>(ip, 0) >> 4 == 6) {
    return {.udp = FieldOfPacket<uint8_t>(ip, 6) == IPPROTO_UDP,
            .ipv6 = true,
            .source = FieldOfPacket<uint32_t>(ip, 20),
            .destination = FieldOfPacket<uint32_t>(ip, 36),
            .source_port = FieldOfPacket<uint16_t>(ip, 40),
            .port = FieldOfPacket<uint16_t>(ip, 42)};
  }
  const size_t ports = size_t{4} * (FieldOfPacket<uint8_t>(ip, 0) & 0xf);
  return {.udp = FieldOfPacket<uint8_t>(ip, 9) == IPPROTO_UDP,
          .source = FieldOfPacket<uint32_t>(ip, 12),
          .destination = FieldOfPacket<uint32_t>(ip, 16),
          .source_port = FieldOfPacket<uint16_t>(ip, ports),
          .port = FieldOfPacket<uint16_t>(ip, ports + 2)};
}

}  // namespace

FlowQueue::FlowQueue(uint16_t number) : number_(number) {
  constexpr uint32_t kBytesUpToPorts = 64;
  const int on = 1, room = 8 << 20;
  setsockopt(fd(), SOL_NETLINK, NETLINK_NO_ENOBUFS, &on, sizeof on);
  setsockopt(fd(), SOL_SOCKET, SO_RCVBUF, &room, sizeof room);
  const nfqnl_msg_config_cmd command = {NFQNL_CFG_CMD_BIND, 0, 0};
  const nfqnl_msg_config_params head = {htonl(kBytesUpToPorts), NFQNL_COPY_PACKET};
  NetlinkRequest request = FlowQueueMessage(NFQNL_MSG_CONFIG, number_);
  request.Add(NFQA_CFG_CMD, &command, sizeof command).Add(NFQA_CFG_PARAMS, &head, sizeof head);
  // A batch of datagrams, as QUIC sends them, must stay one packet with one verdict.
  request.Add(NFQA_CFG_FLAGS, htonl(NFQA_CFG_F_GSO)).Add(NFQA_CFG_MASK, htonl(NFQA_CFG_F_GSO));
  netlink_.Send(request, "binding an NFQUEUE");
}

std::optional<FlowQueue::Waiting> FlowQueue::Next() {
  char buffer[1024];
  for (ssize_t size; (size = recv(fd(), buffer, sizeof buffer, MSG_DONTWAIT)) > 0;) {
    std::string_view message(buffer, size);
    const uint16_t type = FieldOfPacket<nlmsghdr>(message, 0).nlmsg_type;
    if (type != (NFNL_SUBSYS_QUEUE << 8 | NFQNL_MSG_PACKET)) continue;
    message.remove_prefix(sizeof(nlmsghdr) + sizeof(nfgenmsg));
    const auto header =
        FieldOfPacket<nfqnl_msg_packet_hdr>(NetlinkAttributes(message, {NFQA_PACKET_HDR}).at(0), 0);
    Waiting packet;
    packet.id = header.packet_id;
    if (header.hook == NF_INET_PRE_ROUTING) packet.stage = Waiting::kArrives;
    if (header.hook == NF_INET_LOCAL_IN) packet.stage = Waiting::kIsDelivered;
    packet.flow = FlowOfPacket(NetlinkAttributes(message, {NFQA_PAYLOAD}).at(0));
    return packet;
  }
  return std::nullopt;
}

void FlowQueue::Decide(const Waiting& packet, std::optional<uint32_t> address) {
  const nfqnl_msg_verdict_hdr header = {htonl(address ? NF_ACCEPT : NF_DROP), packet.id};
  NetlinkRequest verdict = FlowQueueMessage(NFQNL_MSG_VERDICT, number_);
  verdict.Add(NFQA_VERDICT_HDR, &header, sizeof header);
  // The kernel swaps the bytes back, so the mark lies in memory as an address does.
  netlink_.Post(verdict.Add(NFQA_MARK, htonl(address.value_or(kUnchanged))));
}

}  // namespace cleave
