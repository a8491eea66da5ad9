// In a history, a create-if-absent is a cas from null.
#pragma once

#include "harness/history/history.h"

namespace cleave {

inline bool IsCasFromNull(const History& history, const Operation& op) {
  const ValueTable& values = history.values();
  return op.function == kCas && op.input != kNoValue && values.IsList(op.input) &&
         values.Elements(op.input).size() == 2 && values.Elements(op.input)[0] == kNull;
}

}  // namespace cleave
