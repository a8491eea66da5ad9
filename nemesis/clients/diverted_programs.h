// Diverts the TCP connections of programs, whatever their language and however they are linked.
// A seccomp filter hands their calls of socket and connect to this process: see seccomp_unotify(2).
#pragma once

#include <linux/seccomp.h>
#include <sys/types.h>

#include <atomic>
#include <map>
#include <string>
#include <thread>

#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"
#include "harness/run/clients/client_link.h"
#include "nemesis/clients/client_relay.h"

namespace cleave {

class DivertedPrograms {
 public:
  /// Gets a copy of the program's socket, on a thread of its own. It returns what
  /// ClientLink::Connect does.
  using Connector = std::function<std::optional<int>(const std::string& node, int socket,
                                                     const sockaddr* address, socklen_t size)>;

  /// Throws if this machine cannot do it. Without a `node`, the name of the connecting thread
  /// tells it: see kClientThreadPrefix.
  DivertedPrograms(Connector connect, std::optional<std::string> node);
  ~DivertedPrograms();

  /// Calls `start` on a thread that has the filter, which its children inherit.
  void Start(const std::function<void()>& start);

 private:
  struct Lent {
    ScopedFd socket;
    std::string path;  // of the program's descriptor, in /proc
  };

  void Stop();
  void Serve();
  bool Lend(const seccomp_notif& call);
  std::optional<int> Connect(const seccomp_notif& call);

  const Connector connect_;
  const std::optional<std::string> node_;
  asio::thread_pool starter_{1};
  ScopedFd calls_, stop_;
  std::map<ino_t, Lent> lent_;  // sockets that the programs have not connected yet
  std::atomic<bool> can_lend_ = true;
  std::thread server_;
};

}  // namespace cleave
