// What a crash loses of the calls that were not durable.
#pragma once

#include <algorithm>
#include <span>
#include <vector>

#include "harness/cluster/disk/byte_range.h"

namespace cleave {

/// A call, or the sectors of a write that these bytes touch. If they were appended, the file ends
/// before them, or has `zeros` in their place. A truncation with `zeros` has only zeroed the rest
/// of its page. A part of a rename is the removal of the old name.
struct LostPart {
  size_t call;
  ByteRange bytes = {};
  bool zeros = false;

  bool IsWhole() const { return bytes.begin == 0 && bytes.end == ByteRange().end; }
};
/// Sorted by the calls.
using Loss = std::vector<LostPart>;

inline std::span<const LostPart> PartsOf(const Loss& loss, size_t call) {
  return std::ranges::equal_range(loss, call, {}, &LostPart::call);
}

}  // namespace cleave
