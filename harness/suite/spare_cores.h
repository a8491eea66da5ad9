// Tells a search whether this machine has room for another run.
#pragma once

#include <cstddef>

#include "harness/suite/stopwatch.h"

namespace cleave {

class SpareCores {
 public:
  SpareCores();
  /// Whether a core has been idle for some seconds, and memory is left. It looks anew after each
  /// yes, so that the run which has just begun counts. It keeps to the limits of a container.
  bool AllowAnother(size_t running);

 private:
  double idle_ = 0, used_ = 0;  // seconds of the allowed cores, and of the control group
  Stopwatch since_;
};

}  // namespace cleave
