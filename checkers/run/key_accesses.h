// The reads and writes of keys in the operations of registers and transactions.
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

/// Calls `visit(key, writes, value)` for each access of an ok operation.
template <class Visit>
void EachKeyAccess(const History& history, const Operation& op, const Visit& visit) {
  const ValueTable& values = history.values();
  if (op.outcome != Outcome::kOk) return;
  if (op.key != kNoKey && op.function == kRead) visit(history.keys()[op.key], false, op.output);
  if (op.key != kNoKey && op.function == kWrite) visit(history.keys()[op.key], true, op.input);
  if (op.function != kTxn || !values.IsList(op.output)) return;
  for (const ValueId micro : values.Elements(op.output)) {
    if (!values.IsList(micro) || values.Elements(micro).size() != 3) continue;
    const auto parts = values.Elements(micro);
    if (values.kind(parts[0]) != ValueKind::kString) continue;
    if (values.AsText(parts[0]) == "send") continue;  // A log is no key with a value.
    visit(parts[1], values.AsText(parts[0]) != "r", parts[2]);
  }
}

inline bool ShowsNoValue(const ValueTable& values, ValueId value) {
  return value == kNull || (values.IsList(value) && values.Elements(value).empty());
}

}  // namespace cleave
