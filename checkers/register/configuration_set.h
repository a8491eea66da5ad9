// ConfigurationSet holds the configurations of the register search (frontier_pass.h) and drops
// dominated ones. A configuration is a row of 64-bit words: its value, and then bits of which more
// are always better. So a row dominates another one of the same value if it has all its bits.
// Invariant: no member dominates another one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace cleave {

/// Insert is O(members of the same value); everything else O(1). Not thread-safe.
class ConfigurationSet {
 public:
  explicit ConfigurationSet(size_t values) : head_(values, kNone) {}

  /// Empties the set. Rows have `stride` words from now on. If a value would get more than
  /// `most_of_a_value` members, two of them are merged into one that has the bits of both.
  void Clear(size_t stride, size_t most_of_a_value = SIZE_MAX);
  /// Adds a row unless a member dominates it, and drops the members that it dominates. The row must
  /// not lie in this set.
  void Insert(const uint64_t* row);
  /// Appends a word of ones to every row. O(rows).
  void Widen();

  size_t size() const { return live_; }
  /// Rows ever inserted since Clear, dropped ones among them (see Dropped): a stable work list.
  size_t rows() const { return next_.size(); }
  bool Dropped(size_t i) const { return next_[i] == kDropped; }
  uint64_t* Row(size_t i) { return words_.data() + i * stride_; }
  const uint64_t* Row(size_t i) const { return words_.data() + i * stride_; }
  size_t MemoryUse() const { return words_.capacity() * 8 + next_.capacity() * 4; }

 private:
  static constexpr uint32_t kNone = UINT32_MAX, kDropped = UINT32_MAX - 1;
  void MergeWithNearest(const uint64_t* row);

  size_t stride_ = 1, most_of_a_value_ = SIZE_MAX;
  std::vector<uint64_t> words_, merged_;
  std::vector<uint32_t> next_;  // row → next row of the same value; kDropped: no member any more
  std::vector<uint32_t> head_;  // value → its first row
  std::vector<uint32_t> touched_;  // values that have had a row since Clear
  size_t live_ = 0;
};

}  // namespace cleave
