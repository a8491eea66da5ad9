// See connection_gate.h. To take a connection, the gate listens at its destination for a moment.
#include "harness/cluster/network/connection_gate.h"

#include <arpa/inet.h>
#include <poll.h>
#include <sys/eventfd.h>

#include <cstdio>

namespace cleave {
namespace {

constexpr uint16_t kQueueOfGate = FlowQueue::kNumber + 1;
constexpr uint32_t kMarkOfSpared = 1;
/// NAT leads a diverted connection to this address of loopback, and keeps its port.
constexpr uint32_t kAddressOfGate = 0x7f2a'0001;  // 127.42.0.1
constexpr int kGateSocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;

}  // namespace

bool ConnectionGate::Held::IsToLoopback() const {
  return flow().ipv6 ? ntohl(flow().destination) == 1
                     : ntohl(flow().destination) >> IN_CLASSA_NSHIFT == IN_LOOPBACKNET;
}

bool ConnectionGate::Held::Intercept() {
  const uint32_t address = IsToLoopback() ? flow().destination : htonl(kAddressOfGate);
  const sockaddr_in ipv4 = {AF_INET, flow().port, {address}, {}};
  const sockaddr_in6 ipv6 = {AF_INET6, flow().port, 0, in6addr_loopback, 0};
  const auto* const place = flow().ipv6 ? reinterpret_cast<const sockaddr*>(&ipv6)
                                        : reinterpret_cast<const sockaddr*>(&ipv4);
  ScopedFd listener(Checked(socket(place->sa_family, SOCK_STREAM | kGateSocketFlags, 0), "socket"));
  const int on = 1;
  setsockopt(listener.get(), SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener.get(), place, flow().ipv6 ? sizeof ipv6 : sizeof ipv4) < 0) return false;
  listener_ = std::move(listener);
  if (!IsToLoopback()) route_ = address;
  return true;
}

ScopedFd ConnectionGate::Held::Accept() {
  constexpr int kTimeForHandshake = 1000;  // milliseconds
  Checked(listen(listener_.get(), 1), "listen");
  Release();
  pollfd wait = {listener_.get(), POLLIN, 0};
  TEMP_FAILURE_RETRY(poll(&wait, 1, kTimeForHandshake));
  ScopedFd accepted(accept4(listener_.get(), nullptr, nullptr, kGateSocketFlags));
  // A child that another thread has just forked may hold a copy, which must not go on listening.
  shutdown(listener_.get(), SHUT_RDWR);
  return accepted;
}

void ConnectionGate::Held::Release() {
  if (!std::exchange(released_, true)) queue_.Decide(packet_, route_);
}

ConnectionGate::ConnectionGate(std::function<void(Held&)> look, bool diverts)
    : look_(std::move(look)),
      queue_(kQueueOfGate),
      stop_(Checked(eventfd(0, EFD_CLOEXEC), "eventfd")) {
  rules_.CreateGate(/*ipv6=*/false, kQueueOfGate, kMarkOfSpared);
  if (diverts) rules_.DivertMarked(htonl(kAddressOfGate));
  try {
    ipv6_rules_.CreateGate(/*ipv6=*/true, kQueueOfGate, kMarkOfSpared);
  } catch (const std::system_error&) {  // The kernel has no IPv6, and no node has such an address.
  }
  thread_ = std::thread([this] { Run(); });
}

ConnectionGate::~ConnectionGate() {
  eventfd_write(stop_.get(), 1);
  thread_.join();
}

ScopedFd ConnectionGate::SparedSocket() {
  ScopedFd made(Checked(socket(AF_INET, SOCK_STREAM | kGateSocketFlags, 0), "socket"));
  Checked(setsockopt(made.get(), SOL_SOCKET, SO_MARK, &kMarkOfSpared, sizeof kMarkOfSpared),
          "marking a socket");
  return made;
}

void ConnectionGate::Run() {
  for (pollfd waits[] = {{queue_.fd(), POLLIN, 0}, {stop_.get(), POLLIN, 0}};
       waits[1].revents == 0;) {
    if (poll(waits, std::size(waits), -1) <= 0) continue;
    const std::optional<FlowQueue::Waiting> packet = queue_.Next();
    if (!packet) continue;
    Held held(&queue_, *packet);
    try {
      look_(held);
    } catch (const std::system_error& error) {
      std::fprintf(stderr, "cleave: a connection was not watched: %s\n", error.what());
    }
  }
}

}  // namespace cleave
