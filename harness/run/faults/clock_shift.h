// How a fault changes the wall clock that programs on a node see. The local cluster also compiles
// this file into the vDSO of these programs, so it uses no library.
#pragma once

#include <stdint.h>

namespace cleave {

/// All times are in nanoseconds. A default ClockShift is a clock that is right.
struct ClockShift {
  int64_t begin = 0;   // the true time since 1970 at which it was set
  int64_t offset = 0;  // the clock is ahead of the true time by this; negative: behind
  int64_t drift = 0;   // and gains this many millionths of the true time since `begin`
  int64_t period = 0;  // if not 0, the clock is right in every second period of this length
};

/// How far the clock is ahead at this true time.
inline int64_t OffsetAt(const ClockShift& shift, int64_t true_time) {
  const int64_t elapsed = true_time - shift.begin;
  if (shift.period > 0 && elapsed / shift.period % 2 != 0) return 0;
  // In two parts, which cannot overflow.
  constexpr int64_t kMillion = 1'000'000;
  return shift.offset + elapsed / kMillion * shift.drift +
         elapsed % kMillion * shift.drift / kMillion;
}

/// The wall clock of a node, as a program there saw it.
struct ClockReading {
  int64_t true_time = 0;  // nanoseconds since 1970
  int64_t offset = 0;     // the clock was ahead by this many nanoseconds
  int64_t lead = 0;       // and all clocks by this many more, which faster time had gained
};

}  // namespace cleave
