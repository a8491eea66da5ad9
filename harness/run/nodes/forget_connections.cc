// The kernel drops a socket in the mode TCP_REPAIR silently, as a checkpoint of a process needs it.
#include "harness/run/nodes/forget_connections.h"

#include <netinet/tcp.h>
#include <sys/syscall.h>

#include <algorithm>
#include <set>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

/// "" if it is no connection of the Internet.
std::string PeerOfSocket(int socket) {
  asio::ip::tcp::endpoint peer;
  auto size = static_cast<socklen_t>(peer.capacity());
  int protocol = 0;
  socklen_t length = sizeof protocol;
  getsockopt(socket, SOL_SOCKET, SO_PROTOCOL, &protocol, &length);
  if (protocol != IPPROTO_TCP || getpeername(socket, peer.data(), &size) != 0) return "";
  const asio::ip::address address = peer.address();
  if (!address.is_v6() || !address.to_v6().is_v4_mapped()) return address.to_string();
  return asio::ip::make_address_v4(asio::ip::v4_mapped, address.to_v6()).to_string();
}

}  // namespace

Json ForgetConnections(const Node& node, const std::vector<std::string>& peers) {
  std::set<std::filesystem::path> seen;
  int half_open = 0, closed = 0;
  for (const ProcessState& process : node.Processes()) {
    const ScopedFd owner(static_cast<int>(syscall(SYS_pidfd_open, process.pid, 0)));
    std::error_code gone;
    for (const auto& entry :
         std::filesystem::directory_iterator(Format("/proc/{}/fd", process.pid), gone)) {
      const std::filesystem::path file = read_symlink(entry.path(), gone);
      if (!file.native().starts_with("socket:") || !seen.insert(file).second) continue;
      const int number = std::stoi(entry.path().filename());
      const ScopedFd copy(static_cast<int>(syscall(SYS_pidfd_getfd, owner.get(), number, 0)));
      if (copy.get() >= 0 && !std::ranges::contains(peers, PeerOfSocket(copy.get()))) continue;
      const int on = 1;
      ++(setsockopt(copy.get(), IPPROTO_TCP, TCP_REPAIR, &on, sizeof on) == 0 ? half_open : closed);
    }
  }
  return {{"half-open", half_open}, {"closed", closed}};
}

}  // namespace cleave
