// Holds the first fault back until the store has acknowledged a write. An earlier fault would meet
// no data that it could damage.
#pragma once

#include <set>

#include "harness/history/event.h"

namespace cleave {

class FirstWrite {
 public:
  /// Faults wait for `recovery_time` nanoseconds at most, and for a minute if that is 0 or longer.
  explicit FirstWrite(int64_t recovery_time);

  /// Takes every event of the run. Their times are the clock.
  void Take(const Event& event);
  bool FaultsMayBegin() const { return over_; }

 private:
  const int64_t patience_;
  int64_t begin_ = -1;
  std::set<int32_t> writing_;  // processes
  int64_t only_reads_ = 0;     // ok operations; -1 once a write was called
  bool over_ = false;
};

}  // namespace cleave
