// Sees the exchanges between a user's commands and the nodes of the store. The kernel counts what
// their connections carry, so the bytes pass through Cleave only under faults of clients.
//
// In a local run, a gate in the private network tells of each new connection. Elsewhere the network
// is the user's own, which Cleave leaves alone. A seccomp filter then holds the commands' calls.
#pragma once

#include <chrono>
#include <map>
#include <mutex>
#include <optional>
#include <string>
#include <vector>

#include "harness/cluster/network/connection_gate.h"
#include "harness/controller/driver/socket_holders.h"
#include "harness/controller/driver/tcp_counters.h"
#include "nemesis/clients/diverted_programs.h"

namespace cleave {

class StoreTraffic {
 public:
  /// How often Look is worth calling, and so the precision of all times.
  static constexpr std::chrono::milliseconds kTick{20};

  /// Where commands reach a node.
  struct Place {
    std::string node;
    asio::ip::address address;
    uint16_t port = 0;  // 0: any
  };
  /// Both only grow.
  struct Counts {
    uint64_t requests = 0;  // and attempts to connect
    uint64_t answers = 0;   // An error is an answer too.
  };

  /// `faults` is the relay of the faults of clients, or nullptr. Throws if the kernel lacks a part.
  StoreTraffic(ClientRelay* faults, bool local);

  /// With `on_loopback`, a connection to that port on loopback leads to that node, unless somebody
  /// listens there. Many test suites know no other address.
  void SetPlaces(std::vector<Place> places, std::optional<Place> on_loopback);
  /// Calls `start`, which returns a process. Its descendants are watched.
  void Start(const std::function<pid_t()>& start);

  /// Brings the counts up to date, unless that was done just now.
  void Look();
  Counts Of(const std::string& node) const;
  uint64_t answers() const;
  /// See ClientRelay::TakeMet. It is empty unless a relay carries the connections.
  std::deque<MetRequest> TakeMet();
  /// When the newest connection that has had an answer was opened.
  std::chrono::steady_clock::time_point newest_answered() const { return newest_answered_; }

 private:
  struct Watched {
    std::string node;
    std::chrono::steady_clock::time_point opened, seen;
    std::optional<TcpCount> count = {};  // none until the kernel has listed it
  };

  const Place* PlaceAt(const asio::ip::address& address, uint16_t port) const;
  void Watch(const Place& place, uint64_t cookie, const std::optional<TcpCount>& count);
  void Count(const TcpCount& now);
  void AtGate(ConnectionGate::Held& held);
  std::optional<int> AtConnect(int socket, const sockaddr* address, socklen_t size);

  ClientRelay* const faults_;
  std::optional<ClientRelay> from_loopback_;
  TcpCounters counters_;
  std::chrono::steady_clock::time_point looked_, newest_answered_;
  mutable std::mutex mutex_;  // AtGate and AtConnect have a thread of their own.
  std::vector<Place> places_;
  std::optional<Place> on_loopback_;
  std::map<uint64_t, Watched> watched_;  // by cookie
  std::map<std::string, Counts> counts_;
  SocketHolders commands_;
  std::optional<ConnectionGate> gate_;
  std::optional<DivertedPrograms> programs_;
};

}  // namespace cleave
