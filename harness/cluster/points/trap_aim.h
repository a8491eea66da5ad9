// Decides at which call a trap springs. harness/run/faults/call_traps.h has the members of a trap.
#pragma once

#include <chrono>
#include <set>
#include <unordered_map>

#include "harness/base/json.h"
#include "harness/cluster/points/call_reader.h"
#include "harness/cluster/points/point.h"
#include "harness/run/faults/line_kind.h"

namespace cleave {

class TrapAim {
 public:
  /// "since" in the trap is when it was set, in nanoseconds of the steady clock.
  explicit TrapAim(const Json& trap);

  /// Counts the call if it matches. `before` is nullptr for a call on a socket.
  bool Springs(const SeenCall& call, const RecentCalls* before, const std::string& point);
  bool OnSockets() const { return calls_.contains("send") || calls_.contains("connect"); }
  bool OnLogs() const { return calls_.contains(kLogCall); }
  /// Narrows a write to a log to the line that counts for this trap. `file` gets its kind.
  SeenCall LineOf(const SeenCall& write) const;

 private:
  bool IsRipe(const SeenCall& call, const RecentCalls* before, const std::string& point) const;

  std::set<std::string, std::less<>> calls_, common_, skipped_;
  std::string file_, following_;
  std::vector<std::string> lines_;
  int64_t left_;
  std::chrono::steady_clock::time_point since_;
  std::unordered_map<std::string, int64_t> delays_, passes_;
  bool searches_;
  double new_share_ = 0;
  int64_t new_delay_ = 0;
  uint64_t seed_ = 0;
};

}  // namespace cleave
