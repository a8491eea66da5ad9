// See abandoned_sessions.h. A socket is in the state FIN_WAIT2 while the server's kernel has
// acknowledged our end of the stream and the server's process has not closed the connection.
#include "targets/sql/abandoned_sessions.h"

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/socket.h>

#include "harness/base/format.h"
#include "harness/run/client.h"
#include "targets/common/socket_wait.h"

namespace cleave {
namespace {

/// A server that acknowledges nothing for so long is cut off, and gets no new sessions either.
constexpr std::chrono::seconds kTimeToAcknowledgeEnd{2};

int TcpStateOf(int socket) {
  tcp_info info = {};
  socklen_t size = sizeof info;
  if (getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &size) != 0) return TCP_CLOSE;
  return info.tcpi_state;
}

}  // namespace

void AbandonedSessions::Add(const std::string& server, int socket) {
  // A server that has begun to answer gets a reset when the socket is closed.
  if (!IsSilent(socket)) return;
  shutdown(socket, SHUT_RDWR);
  // Keepalives end the wait for a machine that has vanished.
  const int one = 1;
  setsockopt(socket, SOL_SOCKET, SO_KEEPALIVE, &one, sizeof one);
  setsockopt(socket, IPPROTO_TCP, TCP_KEEPIDLE, &one, sizeof one);
  setsockopt(socket, IPPROTO_TCP, TCP_KEEPINTVL, &one, sizeof one);
  sessions_[server].push_back(
      {ScopedFd(fcntl(socket, F_DUPFD_CLOEXEC, 0)), std::chrono::steady_clock::now()});
}

void AbandonedSessions::RequireRoom(const std::string& server) {
  const auto now = std::chrono::steady_clock::now();
  int64_t hanging = 0;
  sessions_[server].remove_if([&](const Session& session) {
    const int state = TcpStateOf(session.socket.get());
    const bool young = state == TCP_FIN_WAIT1 && now - session.abandoned < kTimeToAcknowledgeEnd;
    if (state == TCP_FIN_WAIT2) ++hanging;
    return state != TCP_FIN_WAIT2 && !young;
  });
  RequireFewerThanLimit(hanging);
}

void AbandonedSessions::RequireFewerThanLimit(int64_t hanging) const {
  if (hanging < limit_) return;
  throw StoreError("sessions-hang",
                   Format("the server still holds {} sessions that clients have given up, so "
                          "Cleave leaves the remaining connections to others",
                          hanging),
                   true);
}

}  // namespace cleave
