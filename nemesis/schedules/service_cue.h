// Holds back the steps of a schedule that have "served-ms" until the store serves. Otherwise a
// replay on a slower machine would strike a store that has not yet got over the last fault.
#pragma once

#include <optional>

#include "harness/run/live/service_watch.h"
#include "nemesis/registry.h"

namespace cleave {

/// All times are nanoseconds since the run began.
class ServiceCue {
 public:
  /// Gets every event of the run.
  void Take(const Event& event);
  /// When a step takes effect that is `due`, and needs a store that has served for `time` since the
  /// step before it. Nothing while that is open. No wait is endless.
  std::optional<int64_t> Due(int64_t due, int64_t time, int64_t now);
  /// That step is invoked. Returns for how long it was held back.
  int64_t Invoked();
  /// For how long all steps were held back, including the one that waits now.
  int64_t waited() const { return waited_ + late_; }

 private:
  ServiceWatch watch_{Faults()};
  int64_t stepped_ = 0;            // when the last step ended
  std::optional<int64_t> served_;  // when a write succeeded that began after that
  int64_t waited_ = 0, late_ = 0;
  int faults_ = 0;     // in force
  bool dead_ = false;  // it has not served since a wait without faults was in vain
};

}  // namespace cleave
