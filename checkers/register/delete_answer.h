// What the answer to a delete says about its register.
#pragma once

#include <optional>

#include "harness/history/value.h"

namespace cleave {

/// Whether the key was there: stores answer with the number of keys that they deleted. Nothing for
/// any other answer. `true` says nothing, because it may only acknowledge the delete.
inline std::optional<bool> DeleteFoundKey(const ValueTable& values, ValueId answer) {
  if (answer != kNoValue && values.kind(answer) == ValueKind::kFalse) return false;
  if (!values.IsInt(answer) || values.AsInt(answer) < 0 || values.AsInt(answer) > 1) {
    return std::nullopt;
  }
  return values.AsInt(answer) == 1;
}

}  // namespace cleave
