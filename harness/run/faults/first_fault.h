// Whether the nemesis of this process has begun a fault. What goes wrong before that is a mistake
// in the test's set-up. Afterwards it may be the fault's doing, however long ago that was healed.
#pragma once

#include <atomic>

namespace cleave {

/// The nemesis makes one at its first fault, and keeps it.
class FirstFault {
 public:
  FirstFault() { ++living_; }
  ~FirstFault() { --living_; }
  FirstFault(const FirstFault&) = delete;
  FirstFault& operator=(const FirstFault&) = delete;

  static bool HasBegun() { return living_ > 0; }

 private:
  static inline std::atomic<int> living_ = 0;
};

}  // namespace cleave
