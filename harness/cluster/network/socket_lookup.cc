// A lookup for IPv4 also finds the IPv6 sockets that take IPv4. A dump does not.
#include "harness/cluster/network/socket_lookup.h"

#include <arpa/inet.h>
#include <linux/sock_diag.h>
#include <netinet/tcp.h>

#include <cstring>
#include <utility>

namespace cleave {
namespace {

inet_diag_req_v2 SocketQuery(const NewFlow& flow, uint8_t family) {
  inet_diag_req_v2 query = {};
  query.sdiag_family = family;
  query.sdiag_protocol = flow.udp ? IPPROTO_UDP : IPPROTO_TCP;
  query.idiag_states = 1U << (flow.udp ? TCP_CLOSE : TCP_LISTEN);
  query.id.idiag_sport = flow.port;
  query.id.idiag_cookie[0] = query.id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  return query;
}

}  // namespace

SocketLookup::SocketLookup() {
  // Only a dump tells a missing kernel module from a missing socket.
  for (const bool udp : {false, true}) Listeners(udp);
}

bool SocketLookup::Takes(const NewFlow& flow) {
  inet_diag_req_v2 query = SocketQuery(flow, flow.ipv6 ? AF_INET6 : AF_INET);
  const size_t word = flow.ipv6 ? 3 : 0;
  query.id.idiag_src[word] = flow.destination;
  if (flow.udp) {  // The socket may be connected, and the kernel expects the two ends swapped.
    query.id.idiag_dst[word] = std::exchange(query.id.idiag_src[word], flow.source);
    query.id.idiag_dport = std::exchange(query.id.idiag_sport, flow.source_port);
  }
  // Exchange would throw for each miss, and most lookups miss.
  NetlinkRequest request(SOCK_DIAG_BY_FAMILY, 0, query);
  netlink_.Post(request);
  nlmsghdr answer = {};
  Checked(recv(netlink_.fd(), &answer, sizeof answer, MSG_DONTWAIT), "looking for a socket");
  return answer.nlmsg_type == SOCK_DIAG_BY_FAMILY;
}

std::optional<uint32_t> SocketLookup::LoopbackAddressFor(const NewFlow& flow) {
  for (const inet_diag_msg& socket : Listeners(flow.udp, ntohs(flow.port))) {
    // Java binds ::ffff:127.0.0.2.
    const uint32_t address = socket.id.idiag_src[socket.idiag_family == AF_INET ? 0 : 3];
    if (ntohl(address) >> 24 == IN_LOOPBACKNET) return address;
  }
  return std::nullopt;
}

std::vector<inet_diag_msg> SocketLookup::Listeners(bool udp, uint16_t port) {
  NewFlow flow = {.udp = udp};
  flow.port = htons(port);
  std::vector<inet_diag_msg> sockets;
  for (const uint8_t family : {AF_INET, AF_INET6}) {
    NetlinkRequest request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, SocketQuery(flow, family));
    for (const std::string& answer : netlink_.Exchange({&request, 1}, "listing sockets"))
      answer.copy(reinterpret_cast<char*>(&sockets.emplace_back()), sizeof(inet_diag_msg));
  }
  return sockets;
}

}  // namespace cleave
