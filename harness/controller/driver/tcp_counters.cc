// See tcp_counters.h. A connection may live between two looks, so the kernel also announces each
// one that it destroys.
#include "harness/controller/driver/tcp_counters.h"

#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include <cstring>

namespace cleave {
namespace {

constexpr char kNeedsSockDiag[] = "watching your commands needs sock_diag for TCP (tcp_diag)";
/// Of tcpi_data_segs_in and tcpi_data_segs_out in the kernel's tcp_info. The C library's lacks
/// them.
constexpr size_t kPlaceOfReceived = 152, kPlaceOfSent = 156;

std::optional<TcpCount> TcpCountIn(std::string_view message) {
  TcpCount count;
  if (message.size() < sizeof count.socket) return std::nullopt;
  std::memcpy(&count.socket, message.data(), sizeof count.socket);
  const auto infos = NetlinkAttributes(message.substr(sizeof count.socket), {INET_DIAG_INFO});
  if (infos.empty() || infos[0].size() < kPlaceOfSent + sizeof count.sent) return std::nullopt;
  std::memcpy(&count.sent, &infos[0][kPlaceOfSent], sizeof count.sent);
  std::memcpy(&count.received, &infos[0][kPlaceOfReceived], sizeof count.received);
  return count;
}

inet_diag_req_v2 TcpQuery(uint8_t family) {
  inet_diag_req_v2 query = {};
  query.sdiag_family = family;
  query.sdiag_protocol = IPPROTO_TCP;
  query.idiag_ext = 1 << (INET_DIAG_INFO - 1);
  query.idiag_states = ~(1U << TCP_LISTEN | 1U << TCP_TIME_WAIT | 1U << TCP_CLOSE);
  return query;
}

/// Takes one message, and sets errno if there is none. A miss is an error message without counts.
std::optional<std::optional<TcpCount>> ReceiveTcpCount(const NetlinkSocket& from) {
  char message[2048];
  const ssize_t size = recv(from.fd(), message, sizeof message, MSG_DONTWAIT);
  if (size <= NLMSG_HDRLEN) return std::nullopt;
  nlmsghdr head = {};
  std::memcpy(&head, message, sizeof head);
  if (head.nlmsg_type != SOCK_DIAG_BY_FAMILY) return std::optional<TcpCount>();
  return {TcpCountIn({message + NLMSG_HDRLEN, message + size})};
}

}  // namespace

uint64_t CookieOfSocket(int socket) {
  uint64_t cookie = 0;
  socklen_t size = sizeof cookie;
  getsockopt(socket, SOL_SOCKET, SO_COOKIE, &cookie, &size);
  return cookie;
}

TcpCounters::TcpCounters() : open_(NETLINK_SOCK_DIAG), closed_(NETLINK_SOCK_DIAG) {
  sockaddr_nl groups = {};
  groups.nl_family = AF_NETLINK;
  groups.nl_groups = 1 << (SKNLGRP_INET_TCP_DESTROY - 1) | 1 << (SKNLGRP_INET6_TCP_DESTROY - 1);
  Checked(bind(closed_.fd(), reinterpret_cast<sockaddr*>(&groups), sizeof groups), kNeedsSockDiag);
  All();
}

std::optional<TcpCount> TcpCounters::Of(const inet_diag_msg& socket) {
  inet_diag_req_v2 query = TcpQuery(socket.idiag_family);
  query.id = socket.id;
  NetlinkRequest request(SOCK_DIAG_BY_FAMILY, 0, query);
  open_.Post(request);
  return ReceiveTcpCount(open_).value_or(std::nullopt);
}

std::optional<TcpCount> TcpCounters::OfSender(const NewFlow& flow) {
  inet_diag_msg socket = {};
  socket.idiag_family = flow.ipv6 ? AF_INET6 : AF_INET;
  const size_t word = flow.ipv6 ? 3 : 0;
  socket.id.idiag_src[word] = flow.source;
  socket.id.idiag_dst[word] = flow.destination;
  socket.id.idiag_sport = flow.source_port;
  socket.id.idiag_dport = flow.port;
  socket.id.idiag_cookie[0] = socket.id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
  return Of(socket);
}

std::vector<TcpCount> TcpCounters::All() {
  std::vector<TcpCount> counts;
  for (const uint8_t family : {AF_INET, AF_INET6}) {
    NetlinkRequest request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, TcpQuery(family));
    for (const std::string& message : open_.Exchange({&request, 1}, kNeedsSockDiag)) {
      if (const auto count = TcpCountIn(message)) counts.push_back(*count);
    }
  }
  return counts;
}

std::vector<TcpCount> TcpCounters::Closed() {
  std::vector<TcpCount> counts;
  for (;;) {
    const auto count = ReceiveTcpCount(closed_);
    if (!count && errno != ENOBUFS) return counts;
    if (count && *count) counts.push_back(**count);
  }
}

}  // namespace cleave
