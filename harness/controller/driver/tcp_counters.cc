// See tcp_counters.h. A connection may live between two looks, so the kernel also announces each
// one that it destroys.
#include "harness/controller/driver/tcp_counters.h"

#include <linux/inet_diag.h>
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

void AddTcpCount(std::string_view message, bool closed, std::vector<TcpCount>* counts) {
  inet_diag_msg head = {};
  if (message.size() < sizeof head) return;
  std::memcpy(&head, message.data(), sizeof head);
  const auto infos = NetlinkAttributes(message.substr(sizeof head), {INET_DIAG_INFO});
  TcpCount count = {.closed = closed};
  if (infos.empty() || infos[0].size() < kPlaceOfSent + sizeof count.sent) return;
  count.cookie = uint64_t{head.id.idiag_cookie[1]} << 32 | head.id.idiag_cookie[0];
  std::memcpy(&count.sent, &infos[0][kPlaceOfSent], sizeof count.sent);
  std::memcpy(&count.received, &infos[0][kPlaceOfReceived], sizeof count.received);
  counts->push_back(count);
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
  Read();
}

std::vector<TcpCount> TcpCounters::Read() {
  std::vector<TcpCount> counts;
  for (const int family : {AF_INET, AF_INET6}) {
    inet_diag_req_v2 all = {};
    all.sdiag_family = family;
    all.sdiag_protocol = IPPROTO_TCP;
    all.idiag_ext = 1 << (INET_DIAG_INFO - 1);
    all.idiag_states = ~(1U << TCP_LISTEN | 1U << TCP_TIME_WAIT | 1U << TCP_CLOSE);
    NetlinkRequest request(SOCK_DIAG_BY_FAMILY, NLM_F_DUMP, all);
    for (const std::string& message : open_.Exchange({&request, 1}, kNeedsSockDiag)) {
      AddTcpCount(message, false, &counts);
    }
  }
  char message[2048];
  for (;;) {
    const ssize_t size = recv(closed_.fd(), message, sizeof message, MSG_DONTWAIT);
    if (size < 0 && errno != ENOBUFS) return counts;
    if (size > NLMSG_HDRLEN) AddTcpCount({message + NLMSG_HDRLEN, message + size}, true, &counts);
  }
}

}  // namespace cleave
