// When things happened in a recorded history, and who led.
#pragma once

#include <string>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

/// The evidence that names the system call at which the fault struck; null if there is none.
const Json& EvidenceOfPlace(const FaultSpan& fault);

/// A history's clock: nanoseconds, or event positions if the history has no times.
class Clock {
 public:
  explicit Clock(const History& history);
  bool has_times() const { return has_times_; }
  int64_t Call(size_t operation) const;
  /// When the completion was recorded; kNoTime if there is none.
  int64_t Return(size_t operation) const;
  /// kNoTime if there was no such event.
  int64_t At(const FaultMoment& moment) const;
  int64_t end() const { return end_; }
  /// A time as text: "12.345 s" or "event 17".
  std::string Text(int64_t time) const;

 private:
  const History& history_;
  bool has_times_ = true;
  int64_t end_ = 0;
};

/// From this time on, the store named this node as its leader; "": none. Cleave polls the store,
/// so the time may be late.
struct LeaderNamed {
  int64_t time = 0;
  std::string node;
};

/// Empty if the store never named a leader. An entry without a node ends each time in which Cleave
/// asked, so a leader that was seen late does not lengthen the term of the one before it.
std::vector<LeaderNamed> LeadersNamed(const History& history);

}  // namespace cleave
