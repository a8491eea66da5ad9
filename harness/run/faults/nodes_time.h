// The time that all nodes and the clients' programs share. It can run faster than real time, and
// never goes back. The history, the faults and Cleave's own clients keep real time.
#pragma once

#include <cstdint>
#include <string>

namespace cleave {

inline constexpr int kHighestTimeRate = 1000;
/// What `cleave doctor` calls the mechanism.
inline constexpr char kClocksMechanism[] = "clocks of nodes";

/// FaultContext::time.
class NodesTime {
 public:
  virtual ~NodesTime() = default;
  /// Whether this run and this machine can have another rate at all.
  virtual bool IsPossible() const = 0;
  /// From now on it runs so many times as fast, but not slower than --time-rate says. It does not
  /// speed up while there is an Obstacle. Returns whether it has this rate or a higher one.
  virtual bool SetRate(int rate) = 0;
  /// The nanoseconds that it has gained on real time.
  virtual int64_t Lead() const = 0;
  /// What has kept SetRate from speeding it up, as a clause; "" if nothing has.
  virtual std::string Obstacle() const = 0;
};

}  // namespace cleave
