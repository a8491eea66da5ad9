// Tells the steps of a transaction that read from those that write, in any data type.
#pragma once

#include "harness/history/history.h"

namespace cleave {

/// Whether a step of a transaction reads a key or polls logs.
inline bool StepReads(const ValueTable& values, ValueId step) {
  if (!values.IsList(step) || values.Elements(step).empty()) return false;
  const ValueId name = values.Elements(step)[0];
  return values.kind(name) == ValueKind::kString &&
         (values.AsText(name) == "r" || values.AsText(name) == "poll");
}

/// Other tools have further names for the steps that write.
inline bool StepWrites(const ValueTable& values, ValueId step) {
  return values.IsList(step) && !values.Elements(step).empty() && !StepReads(values, step);
}

}  // namespace cleave
