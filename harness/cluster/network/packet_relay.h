// Carries the packets of disturbed links, and delays, loses, repeats or changes them on the way.
#pragma once

#include <array>
#include <atomic>
#include <deque>
#include <map>
#include <mutex>
#include <optional>
#include <queue>
#include <set>
#include <thread>
#include <vector>

#include "harness/base/random.h"
#include "harness/cluster/network/wire.h"
#include "harness/run/cluster.h"

namespace cleave {

/// How many packets were delayed, lost, …: one number for each Disturbance::Kind.
using DisturbedCounts = std::array<std::atomic<uint64_t>, Disturbance::kKinds>;

/// A thread of its own does the work. All functions may be called while it runs.
class PacketRelay {
 public:
  /// Adds to `counts`.
  PacketRelay(DisturbedCounts& counts, std::shared_ptr<Wire> wire);
  /// Sends what still waits, unless it is held back.
  ~PacketRelay();

  /// See Network::Disturb. Packets that still wait are sent at once. Those that are held back wait
  /// until kHold leaves their link.
  void Disturb(const Disturbance& disturbance, std::span<const Link> links);
  /// Packets of these links are lost, whatever else happens to the links.
  void Cut(std::span<const Link> links);
  std::vector<Link> Links(Disturbance::Kind kind) const;
  /// All links that are disturbed in any way. Packets of other links are left alone.
  std::vector<Link> Links() const;
  /// Packets of these links that are held back.
  size_t Held(std::span<const Link> links) const;
  /// Adds the packets that it has taken and will never send.
  void AddLost(std::map<Link, uint64_t>* lost) const;

 private:
  struct Rule {
    Disturbance disturbance;
    Random random;
    int64_t change = 0;  // kFlap: when the link next goes down, or up
    bool down = false;
  };
  struct Packet {
    int64_t due;
    uint64_t number;  // in the order of arrival
    Link link;
    bool held_back;
    std::vector<uint8_t> frame;
    Wire::Ticket ticket;
    bool operator<(const Packet& other) const {  // the queue's top is its largest element
      return std::pair(due, number) > std::pair(other.due, other.number);
    }
  };
  struct State {  // of a link
    std::array<std::optional<Rule>, Disturbance::kKinds> rules;
    int64_t free = 0;          // kRate: when the link has sent everything before
    int64_t last = 0;          // when the last packet that kept its place is due
    uint64_t newest_sent = 0;  // the largest number of a packet that was sent
    int64_t admitted = 0;      // when the gate last let a packet pass
    std::deque<Packet> at_gate;
  };

  void Run();
  void Take(const Wire::Frame& frame);
  void Pass(const Link& link, State& state, const Wire::Frame& frame);
  /// Turns a segment of TCP into a reset, and resets its sender. Returns false for other packets.
  bool Reset(Packet& packet);
  /// When the packet is due, after the disturbances that keep the order; nothing if it is lost.
  std::optional<int64_t> Due(State& state, int64_t now, size_t size);
  /// Whether the link flaps and is down now.
  static bool Down(State& state, int64_t now);
  /// The disturbance if there is one of this kind on the link and it strikes the next packet.
  const Disturbance* Strikes(State& state, Disturbance::Kind kind);
  void SendDue(int64_t now);
  void Hold(const Packet& packet);
  void Release();
  void QueueAtGate(Packet packet);
  /// Sends what the gate admits, or everything if there is no gate any more.
  void PassGate();
  void Send(const Packet& packet);

  DisturbedCounts& counts_;
  std::shared_ptr<Wire> wire_;
  ScopedFd stop_;             // an eventfd
  mutable std::mutex mutex_;  // for everything below
  std::map<Link, State> links_;
  std::set<Link> cut_;
  std::map<Link, uint64_t> lost_;
  std::priority_queue<Packet> waiting_;
  std::deque<Packet> held_;  // in the order in which they were due
  std::shared_ptr<LinkGate> gate_;
  size_t held_bytes_ = 0;  // also of those at the gate
  uint64_t packets_ = 0;
  std::thread thread_;
};

}  // namespace cleave
