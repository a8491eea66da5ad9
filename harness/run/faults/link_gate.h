// Decides, packet by packet, which links pass: see Disturbance::kGate.
#pragma once

#include <cstddef>
#include <cstdint>
#include <utility>

namespace cleave {

/// In a run's directory. It has a line of JSON for each round of a storm.
inline constexpr char kRoundsFile[] = "rounds.jsonl";

/// The relay's thread calls it. Times are nanoseconds of the steady clock. The packets of a closed
/// link wait, and keep their order.
class LinkGate {
 public:
  virtual ~LinkGate() = default;
  /// Lets time pass. Returns when it wants to be called again at the latest.
  virtual int64_t Advance(int64_t now) = 0;
  /// Whether the first packet of the link may pass now. If so, it is sent. `bytes` is its payload,
  /// which is 0 for a handshake or a keepalive, and `came` is when it arrived.
  virtual bool Admit(std::pair<int, int> link, size_t bytes, int64_t came, int64_t now) = 0;
  /// Whether that packet is lost instead. TCP would send it again, so its connection is reset.
  virtual bool Drops(std::pair<int, int> /*link*/, int64_t /*came*/) { return false; }
};

}  // namespace cleave
