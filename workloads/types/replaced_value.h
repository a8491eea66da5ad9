// Says whether a register of an eventually consistent store may end with a value. The workload
// waits until it may, and the checker demands it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>

namespace cleave {

/// A read that was answered, or a write that did not fail. A delete writes the absent value.
struct RegisterAccess {
  bool writes = false;
  int64_t value = 0;
  int64_t replica = 0;
  int64_t call = 0;
  int64_t ret = INT64_MAX;  // stays so if the outcome is unknown
  uint32_t operation = 0;   // for the caller
};

struct Replacement {
  const RegisterAccess* read;  // nullptr if the value is only the initial one
  const RegisterAccess* write;
};

/// Which of two writes may win.
enum class WriteOrder : uint8_t {
  kAfterReads,  // A write beats the values that its replica has returned before.
  kAny,         // A write beats only the initial value.
};

/// Finds the proof that `value` was knowingly replaced: a replica returned it, and then
/// acknowledged a write of another value that was called later. A value that has several sources
/// is replaced only if each write of it came before such a read on its own replica. Any
/// acknowledged write replaces the `initial` value. `accesses` are those of one key. O(accesses).
std::optional<Replacement> FindReplacement(std::span<const RegisterAccess> accesses, int64_t value,
                                           int64_t initial,
                                           WriteOrder order = WriteOrder::kAfterReads);

}  // namespace cleave
