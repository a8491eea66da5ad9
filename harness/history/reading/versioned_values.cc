// See versioned_values.h.
#include "harness/history/reading/versioned_values.h"

namespace cleave {

bool IsVersionAndValue(const ValueTable& values, ValueId value) {
  if (!values.IsList(value) || values.Elements(value).size() != 2) return false;
  return values.Elements(value)[0] == kNull || values.IsInt(values.Elements(value)[0]);
}

bool LooksVersioned(const History& history) {
  const ValueTable& values = history.values();
  bool open = false;
  for (const Operation& op : history.operations()) {
    if (op.function != kRead && op.function != kWrite && op.function != kCas) return false;
    if (op.function == kRead && op.input == kNull) continue;
    if (!IsVersionAndValue(values, op.input)) return false;
    const auto asked = values.Elements(op.input);
    if (op.function == kCas && !values.IsList(asked[1])) return false;
    const bool told = op.outcome == Outcome::kOk && IsVersionAndValue(values, op.output) &&
                      values.Elements(op.output)[0] != kNull;
    open =
        open || (asked[0] == kNull ? told || op.function == kRead
                                   : op.function == kCas && values.Elements(asked[1]).size() == 1);
  }
  return open;
}

}  // namespace cleave
