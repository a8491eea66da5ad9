// CoveredTime tells which moments lie within the certain stays of some values, while more and more
// values are added. The priority queue's fast path uses it.
#pragma once

#include <span>

#include "checkers/queue/passages.h"
#include "harness/history/columns/column.h"

namespace cleave {

/// Time is cut at the marks of the values: their put_ret, and the first moment at which each can be
/// taken. Covered stretches point to the next one that is not covered (union-find). That takes O(n
/// α(n)) in all if events lie close together, O(n log n) otherwise. The values must outlive it.
class CoveredTime {
 public:
  explicit CoveredTime(std::span<const Passage> values);

  /// Marks the value's certain stay, (put_ret, take_call), as covered.
  void Cover(uint32_t value);
  /// Finds the first moment that is not covered and at which the value can be taken. Returns the
  /// event just before it; kNever if there is none. The value must be one that is taken.
  Position FirstBare(uint32_t value);

 private:
  uint32_t Bare(uint32_t stretch);

  std::span<const Passage> values_;
  BigVector<Position> begins_;    // of stretches; the last one has no end
  BigVector<uint32_t> in_, out_;  // by value: the stretch that begins at its mark; kNone: never
  BigVector<uint32_t> next_;      // by stretch: leads to the first uncovered one at or after it
};

}  // namespace cleave
