// What the operations of the model linearizable-counter add, for its fast path and its search.
#pragma once

#include <cstdint>

#include "checkers/function_named.h"
#include "checkers/object/fast_path.h"

namespace cleave {

/// What an add adds; 0 for other functions.
class CounterAmounts {
 public:
  explicit CounterAmounts(const History& history)
      : values_(history.values()),
        up_{FunctionNamed(history, "inc"), FunctionNamed(history, "increment")},
        down_{FunctionNamed(history, "dec"), FunctionNamed(history, "decrement")} {}

  /// Returns false if this path does not know the operation.
  bool Of(const ModelOp& op, int64_t* amount) const {
    const bool alone = op.input == kNull || op.input == kNoValue;
    if (op.function == kAdd && values_.IsInt(op.input)) {
      *amount = values_.AsInt(op.input);
    } else if (alone && (op.function == up_[0] || op.function == up_[1])) {
      *amount = 1;
    } else if (alone && (op.function == down_[0] || op.function == down_[1])) {
      *amount = -1;
    } else {
      return false;
    }
    return op.crashed() || PlainAnswer(values_, op);
  }

 private:
  const ValueTable& values_;
  const FunctionId up_[2], down_[2];
};

}  // namespace cleave
