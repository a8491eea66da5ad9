// Tells which final reads show how a key has ended, in a run that has waited for missing writes.
#pragma once

#include <algorithm>
#include <vector>

#include "harness/history/history.h"
#include "harness/history/run_course.h"

namespace cleave {

/// A mark in the final phase. The reads that had missed a write or had differed follow again, and
/// replace all earlier reads of their keys. A deposed leader may have answered those, and may
/// refuse these.
inline constexpr char kSettledMark[] = "settled";

class SettledReads {
 public:
  explicit SettledReads(const History& history) {
    for (const RunMark& event : history.course().Marks({kSettledMark})) {
      marks_.push_back(event.position);
    }
  }

  /// Whether the store has settled between the calls of two operations.
  bool Between(const Operation& earlier, const Operation& later) const {
    return std::ranges::any_of(marks_,
                               [&](Position at) { return earlier.call < at && at < later.call; });
  }
  bool any() const { return !marks_.empty(); }

 private:
  std::vector<Position> marks_;
};

}  // namespace cleave
