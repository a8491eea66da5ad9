// The forms of values that several checkers read alike: transactions and fencing tokens.
#pragma once

#include <string_view>

#include "harness/history/history.h"

namespace cleave {

/// The text of a string; "" for any other value.
std::string_view WordOf(const ValueTable& values, ValueId value);

/// The value under a name; kNoValue if `map` is no map or lacks the name. O(entries).
ValueId FieldOf(const ValueTable& values, ValueId map, std::string_view name);

/// Whether an answer only says that the operation happened: null, true, "", "ok" or "OK".
bool OnlyAcknowledges(const ValueTable& values, ValueId answer);

/// Whether a value is a list of [f, key, value] that is not empty, with f "r", "w" or "append".
bool HasMicroOperations(const ValueTable& values, ValueId value);

/// Whether an operation is a transaction. Many tests name one that only reads `read`, and one that
/// only writes `write`.
inline bool IsTransaction(const ValueTable& values, const Operation& op) {
  if (op.function != kRead && op.function != kWrite) return op.function == kTxn;
  return HasMicroOperations(values, op.input == kNull ? op.output : op.input);
}

/// The fencing token in the answer to an acquire, for CompareNumbers; kNoValue if it has none. A
/// token is a number or a string that spells one, alone or in a map under "fence" or "token".
ValueId FencingToken(const ValueTable& values, ValueId answer);

}  // namespace cleave
