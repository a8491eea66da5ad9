// Decides from the replays of an old and a new build whether a failure is fixed.
#pragma once

#include <cstddef>
#include <map>
#include <string>

#include "harness/shrink/trials.h"

namespace cleave {

/// How many replays ended in each way.
using ReplayEnds = std::map<TrialEnd, size_t>;

struct FixVerdict {
  enum Answer { kFixed, kStillFails, kCannotTell };

  Answer answer = kCannotTell;
  std::string reason;
  size_t runs_needed = 0;  // of each build, if more runs would settle it

  /// "fixed", "still fails" or "cannot tell".
  std::string Word() const;
};

/// "Fixed" needs that every run of the new build was valid, and that luck explains this with a
/// chance of at most 5 %, by Fisher's exact test.
FixVerdict JudgeFix(ReplayEnds old_build, ReplayEnds new_build);

/// The same for a caller that asks after each turn, and stops once `runs_needed` is 0. If the
/// builds are equal and run equally often, each failure falls on the old one with a chance of a
/// half at most. So the first five do in at most one of 32 comparisons, however long these go on.
FixVerdict JudgeFixSoFar(ReplayEnds old_build, ReplayEnds new_build);
inline constexpr size_t kFailuresThatSettle = 5;

}  // namespace cleave
