// The links of storm:strikes. They are slow and uneven, and they count the messages up to the one
// at which a strike begins. Only the relay's thread is quick enough to close a link right there.
#pragma once

#include <functional>
#include <map>
#include <mutex>
#include <optional>

#include "harness/run/faults/link_gate.h"
#include "nemesis/strikes/request_fault.h"

namespace cleave {

/// Any thread may call it. Times are nanoseconds of the steady clock.
class StrikeGate : public LinkGate {
 public:
  struct Counts {
    int64_t holds = 0;  // that a packet has waited for
    int64_t lost_answers = 0;
  };

  explicit StrikeGate(int nodes) : nodes_(nodes) {}

  /// Gives each link a delay of its own.
  void SlowDown(int64_t delay_ms, uint64_t seed);
  /// Until the next SlowDown, all links to the node have this delay.
  void SlowDownLinksTo(int node, int64_t nanoseconds);
  /// Counts the messages that come from now on. The relay's thread calls `sprung` at the strike's.
  void Aim(const RequestFault& strike, int64_t now, std::function<void()> sprung);
  /// Stops counting. Returns whether the message had come.
  bool Disarm();
  /// Begins the strike without its message. The links of a strike at a node stay closed until Open.
  void Spring(const RequestFault& strike, int64_t now);
  void Open();
  void Hold(std::set<Link> links, int64_t until);

  /// The links between nodes that have exchanged a fair share of the messages.
  std::vector<Link> BusyLinks();
  Counts counts();

  int64_t Advance(int64_t now) override;
  bool Admit(Link link, size_t bytes, int64_t came, int64_t now) override;
  bool Drops(Link link, int64_t came) override;

 private:
  struct HeldLinks {
    std::set<Link> links;
    int64_t until;
    bool felt = false;
  };
  struct Trap {
    RequestFault strike;
    int64_t since;  // the next message must be younger
    std::function<void()> sprung;
    int counted = 0;
  };

  void Close(const RequestFault& strike, int64_t now);
  bool IsHeld(Link link, int64_t now);
  /// Returns whether the message may pass.
  bool Count(Link link, int64_t came, int64_t now);

  const int nodes_;
  std::mutex mutex_;
  std::map<Link, int64_t> delays_, due_;  // due_: of the first packet that waits for its delay
  std::map<Link, int64_t> messages_;
  std::vector<HeldLinks> held_links_;
  std::optional<Trap> trap_;
  std::optional<std::pair<Link, int64_t>> loses_;  // the next packet after this time
  Counts counts_;
};

}  // namespace cleave
