// The words by which records name functions and outcomes.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "harness/history/value.h"

namespace cleave {

enum class RecordStatus : uint8_t {
  kOk,
  kNo,  // false: a mismatch for a cas, and no proof of failure for a write
  kFail,
  kMismatch,
  kAbsent,  // the key was not found
  kInfo,
};

/// Nothing if the value is not a word for an outcome.
std::optional<RecordStatus> StatusNamed(const ValueTable& values, ValueId value);
std::optional<RecordStatus> StatusOfWord(std::string_view word);

// These two only raise or calm a doubt. No record gets its meaning from them.

/// Whether an error is about the network, the time or the cluster, and so not about a key.
bool SoundsLikeOutage(std::string_view error);
/// Whether a value may be a store's way to say that a key is absent.
bool SoundsAbsent(std::string_view value);

/// Cleave's name of a function: "write" for "SET", "cas" for "CompareAndSwap".
std::string UsualFunctionName(std::string_view name);

}  // namespace cleave
