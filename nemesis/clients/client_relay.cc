// See client_relay.h. A client should learn from its connect that a server is down, because its
// operation then certainly failed, and it may try another address. A server on this machine refuses
// at once. The refusal of a distant one comes too late, so it is kept for the next connects.
#include "nemesis/clients/client_relay.h"

#include <sys/eventfd.h>
#include <sys/syscall.h>

#include <algorithm>
#include <cstring>
#include <vector>

namespace cleave {
namespace {

constexpr int kRelaySocketFlags = SOCK_NONBLOCK | SOCK_CLOEXEC;
constexpr std::chrono::seconds kRefusalLasts{1};
constexpr int kLoopbackPatience = 2000;  // milliseconds

template <class Address>
sockaddr* AsSockaddr(Address* address) {
  return reinterpret_cast<sockaddr*>(address);
}

int SocketOption(int socket, int name) {
  int value = -1;
  socklen_t size = sizeof value;
  getsockopt(socket, SOL_SOCKET, name, &value, &size);
  return value;
}

/// Some libraries call connect again to learn whether it has finished.
bool IsUnconnectedTcp(int socket, int family) {
  sockaddr_in6 peer = {};
  socklen_t size = sizeof peer;
  return (family == AF_INET || family == AF_INET6) && SocketOption(socket, SO_DOMAIN) == family &&
         SocketOption(socket, SO_PROTOCOL) == IPPROTO_TCP &&
         getpeername(socket, AsSockaddr(&peer), &size) < 0;
}

/// An IPv4 address in the form that a socket of this family has for it.
std::string InFamily(int family, const sockaddr_in& address) {
  if (family == AF_INET) return {reinterpret_cast<const char*>(&address), sizeof address};
  sockaddr_in6 mapped = {};
  mapped.sin6_family = AF_INET6;
  mapped.sin6_port = address.sin_port;
  mapped.sin6_addr.s6_addr16[5] = 0xffff;
  mapped.sin6_addr.s6_addr32[3] = address.sin_addr.s_addr;
  return {reinterpret_cast<const char*>(&mapped), sizeof mapped};
}

}  // namespace

int ConnectDirectly(int socket, const sockaddr* address, socklen_t size) {
  return syscall(SYS_connect, socket, address, size) == 0 ? 0 : errno;
}

ClientRelay::ClientRelay()
    : listener_(Checked(socket(AF_INET, SOCK_STREAM | kRelaySocketFlags, 0), "socket")),
      wake_(Checked(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC), "eventfd")) {
  address_.sin_family = AF_INET;
  address_.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address_;
  Checked(bind(listener_.get(), AsSockaddr(&address_), size), "the clients' relay needs loopback");
  Checked(listen(listener_.get(), SOMAXCONN), "listen");
  Checked(getsockname(listener_.get(), AsSockaddr(&address_), &size), "getsockname");
  thread_ = std::thread([this] { Run(); });
}

ClientRelay::~ClientRelay() {
  {
    const std::lock_guard lock(mutex_);
    ends_ = true;
  }
  eventfd_write(wake_.get(), 1);
  thread_.join();
}

std::optional<int> ClientRelay::Connect(const std::string& node, int client,
                                        const sockaddr* address, socklen_t size) {
  if (size < sizeof(sockaddr_in) || !IsUnconnectedTcp(client, address->sa_family)) return {};
  ScopedFd server(socket(address->sa_family, SOCK_STREAM | kRelaySocketFlags, 0));
  if (server.get() < 0) return errno;
  return Carry(node, std::move(server), address, size,
               [&](ScopedFd* accepted) { return Attach(client, address->sa_family, accepted); });
}

int ClientRelay::Carry(const std::string& node, ScopedFd server, const sockaddr* address,
                       socklen_t size, const std::function<int(ScopedFd* accepted)>& attach) {
  const std::lock_guard lock(mutex_);
  nodes_.insert(node);
  if (troubles_[ClientTrouble::kCut].Strikes(node)) return EHOSTUNREACH;
  const std::string name(reinterpret_cast<const char*>(address), size);
  const auto known = unreached_.find(name);
  if (known != unreached_.end() && std::chrono::steady_clock::now() < known->second.until) {
    return known->second.error;
  }
  int error = ConnectDirectly(server.get(), address, size);
  if (error == EINPROGRESS) error = SocketOption(server.get(), SO_ERROR);
  if (error != 0) return error;
  ScopedFd accepted;
  error = attach(&accepted);
  if (accepted.get() < 0) return error;
  carried_.push_back({name, {node, std::move(accepted), std::move(server)}});
  eventfd_write(wake_.get(), 1);
  return error;
}

/// Connects the socket to the listener and accepts it. Returns what its connect did.
int ClientRelay::Attach(int socket, int family, ScopedFd* accepted) {
  const int off = 0;
  if (family == AF_INET6) setsockopt(socket, IPPROTO_IPV6, IPV6_V6ONLY, &off, sizeof off);
  std::string relay = InFamily(family, address_), own(relay.size(), '\0');
  auto size = static_cast<socklen_t>(relay.size());
  const int result = ConnectDirectly(socket, AsSockaddr(relay.data()), size);
  if (result != 0 && result != EINPROGRESS) return result;
  getsockname(socket, AsSockaddr(own.data()), &size);
  for (pollfd wait = {listener_.get(), POLLIN, 0}; poll(&wait, 1, kLoopbackPatience) != 0;) {
    sockaddr_in peer = {};
    size = sizeof peer;
    ScopedFd next(accept4(listener_.get(), AsSockaddr(&peer), &size, kRelaySocketFlags));
    if (next.get() < 0 && errno != EAGAIN) return errno;
    if (InFamily(family, peer) != own) continue;
    *accepted = std::move(next);
    return result;
  }
  return ETIMEDOUT;
}

void ClientRelay::Run() {
  using std::chrono::steady_clock;
  std::vector<pollfd> waits;
  for (std::unique_lock lock(mutex_); !ends_; RemoveEnded()) {
    waits.assign({{wake_.get(), POLLIN, 0}, {listener_.get(), POLLIN, 0}});
    auto due = steady_clock::now() + std::chrono::minutes(1);
    for (const Carried& one : carried_) {
      for (const pollfd& wait : one.connection.Waits()) waits.push_back(wait);
      due = std::min(due, one.connection.Due());
    }
    lock.unlock();
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(due - steady_clock::now());
    poll(waits.data(), waits.size(), std::max(0, static_cast<int>(left.count())));
    lock.lock();
    eventfd_t wakes = 0;
    if (waits[0].revents != 0) eventfd_read(wake_.get(), &wakes);
    // Attach takes its own under the lock, so this is a stranger's.
    if (waits[1].revents != 0) {
      const ScopedFd refused(accept4(listener_.get(), nullptr, nullptr, kRelaySocketFlags));
    }
    const auto now = steady_clock::now();
    auto one = carried_.begin();
    for (size_t i = 2; i < waits.size(); i += 2, ++one) {
      const bool ready = waits[i].revents != 0 || waits[i + 1].revents != 0;
      if (ready || one->connection.Due() <= now) one->connection.Advance(troubles_);
    }
  }
}

void ClientRelay::RemoveEnded() {
  constexpr size_t kMostMet = 1000;
  for (Carried& one : carried_) met_.append_range(one.connection.TakeMet());
  while (met_.size() > kMostMet) met_.pop_front();
  carried_.remove_if([this](const Carried& one) {
    if (const int error = one.connection.unreached()) {
      unreached_[one.server] = {error, std::chrono::steady_clock::now() + kRefusalLasts};
    }
    return one.connection.ended();
  });
}

std::set<std::string> ClientRelay::Nodes() const {
  const std::lock_guard lock(mutex_);
  return nodes_;
}

void ClientRelay::Disturb(ClientTrouble::Kind kind, ClientTrouble trouble) {
  const std::lock_guard lock(mutex_);
  troubles_[kind] = std::move(trouble);
  for (Carried& one : carried_) one.connection.Changed(kind, troubles_);
  eventfd_write(wake_.get(), 1);
}

uint64_t ClientRelay::Struck(ClientTrouble::Kind kind) const {
  const std::lock_guard lock(mutex_);
  return troubles_[kind].struck;
}

int64_t ClientRelay::Suffering(ClientTrouble::Kind kind) const {
  const std::lock_guard lock(mutex_);
  return std::ranges::count_if(carried_,
                               [kind](const Carried& one) { return one.connection.Suffers(kind); });
}

std::deque<MetRequest> ClientRelay::TakeMet() {
  const std::lock_guard lock(mutex_);
  return std::exchange(met_, {});
}

}  // namespace cleave
