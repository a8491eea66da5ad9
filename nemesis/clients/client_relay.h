// Carries the TCP connections of clients on a thread of its own, and disturbs them. It needs no
// privileges. All functions are thread-safe.
#pragma once

#include <netinet/in.h>

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <mutex>
#include <optional>
#include <thread>

#include "nemesis/clients/relayed_connection.h"

namespace cleave {

/// connect(2) without any diversion. Returns 0 or its errno.
int ConnectDirectly(int socket, const sockaddr* address, socklen_t size);

class ClientRelay {
 public:
  /// Listens on loopback, but serves only the sockets that Connect was given.
  ClientRelay();
  ~ClientRelay();

  /// Connects the socket of a client of `node` to the relay, and the relay to `address`. Returns
  /// what ClientLink::Connect does.
  std::optional<int> Connect(const std::string& node, int socket, const sockaddr* address,
                             socklen_t size);
  /// Connects the new socket `server`, which must not block, to `address`. Unless that fails,
  /// `attach` gives the relay's side of the client's connection. Both return 0 or an errno.
  int Carry(const std::string& node, ScopedFd server, const sockaddr* address, socklen_t size,
            const std::function<int(ScopedFd* accepted)>& attach);
  /// The nodes whose clients have tried to connect.
  std::set<std::string> Nodes() const;

  /// Replaces the trouble of this kind. Without nodes it ends, and what it held back goes on.
  void Disturb(ClientTrouble::Kind kind, ClientTrouble trouble);
  /// How often the present trouble has struck, and how many connections it holds up now.
  uint64_t Struck(ClientTrouble::Kind kind) const;
  int64_t Suffering(ClientTrouble::Kind kind) const;
  /// See RelayedConnection::TakeMet. The relay keeps only the last thousand.
  std::deque<MetRequest> TakeMet();

 private:
  struct Carried {
    std::string server;  // the bytes of its address
    RelayedConnection connection;
  };
  struct Unreached {
    int error = 0;
    RelayedConnection::Time until;
  };

  int Attach(int socket, int family, ScopedFd* accepted);
  void Run();
  void RemoveEnded();

  mutable std::mutex mutex_;
  ScopedFd listener_, wake_;
  sockaddr_in address_ = {};
  ClientTroubles troubles_;
  std::list<Carried> carried_;  // only the thread removes any
  std::map<std::string, Unreached> unreached_;
  std::set<std::string> nodes_;
  std::deque<MetRequest> met_;
  bool ends_ = false;
  std::thread thread_;
};

}  // namespace cleave
