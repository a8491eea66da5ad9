// A fault that goes on drawing its course while it is in force. The recorded schedule gets what it
// drew, so a replay does the same even if a later release would draw something else from the seed.
#pragma once

#include "harness/run/fault.h"

namespace cleave {

/// The parameter with which such a fault plays that course again.
inline constexpr char kDrawnCourse[] = "drawn";

class DrawingFault : public Fault {
 public:
  /// Comes after Heal. Returns the value for kDrawnCourse, or null if nothing new was played.
  virtual Json TakeDrawn() = 0;
};

}  // namespace cleave
