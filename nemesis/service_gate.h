// Holds random faults back until the store serves again. Otherwise a store that starts slowly
// would be down for the whole run.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/history/event.h"

namespace cleave {

class ServiceGate {
 public:
  /// `faults` are those that --nemesis names one by one. A fault waits for `recovery_time`
  /// nanoseconds after the last healing at most, and never for more than a minute.
  ServiceGate(const std::vector<std::string>& faults, int64_t recovery_time);

  /// Takes every event of the run. Their times are the gate's clock.
  void Take(const Event& event);
  /// Whether a fault may start. None waits until each of `faults` has started once, because a
  /// run without one of them is vacuous.
  bool Open() const;

 private:
  std::set<std::string> unstarted_;
  int64_t patience_;
  int64_t now_ = 0, healed_ = 0;
  int64_t answered_ = -1;  // the last answer, or else the first event
  int64_t rested_ = 0;     // when the store has served long enough after an outage
};

}  // namespace cleave
