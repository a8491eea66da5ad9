// Holds the first packet of each TCP connection that begins in this net namespace, while a thread
// looks at it. To a program that is only a slow network. A system call that seccomp holds is
// different, because any signal can make it fail.
#pragma once

#include <functional>
#include <thread>

#include "harness/cluster/network/flow_queue.h"
#include "harness/cluster/network/nftables.h"

namespace cleave {

class ConnectionGate {
 public:
  /// A connection whose first packet waits. Unless it is taken or refused, it goes on unchanged.
  class Held {
   public:
    Held(FlowQueue* queue, const FlowQueue::Waiting& packet) : queue_(*queue), packet_(packet) {}
    ~Held() { Release(); }

    const NewFlow& flow() const { return packet_.flow; }
    bool IsToLoopback() const;
    /// Turns it away from its destination: it is refused, unless Accept follows. Returns false and
    /// changes nothing if it leads to loopback, and somebody listens there. Any other connection
    /// needs a gate that `diverts`.
    bool Intercept();
    /// Returns the server's side, which does not block; none if the client has given up.
    ScopedFd Accept();

   private:
    void Release();

    FlowQueue& queue_;
    const FlowQueue::Waiting packet_;
    uint32_t route_ = FlowQueue::kUnchanged;
    ScopedFd listener_;
    bool released_ = false;
  };

  /// A thread calls `look` for one connection at a time. Throws std::system_error if the kernel
  /// lacks a part.
  ConnectionGate(std::function<void(Held&)> look, bool diverts);
  ~ConnectionGate();

  /// A TCP socket for IPv4 that does not block, and that the gate never holds.
  static ScopedFd SparedSocket();

 private:
  void Run();

  const std::function<void(Held&)> look_;
  FlowQueue queue_;
  Nftables rules_{"gate"}, ipv6_rules_{"gate"};
  ScopedFd stop_;
  std::thread thread_;
};

}  // namespace cleave
