// CoverTree counts how many intervals cover each gap of a line, while intervals are taken away. It
// reports the gaps that lose their last interval. The stack's fast path uses it.
#pragma once

#include <cstdint>
#include <span>

#include "harness/history/columns/column.h"

namespace cleave {

/// Blocks of counts under a tree of minima. O(log gaps + block) per operation and per gap found.
class CoverTree {
 public:
  /// Gap g is covered counts[g] times. Gaps that nothing covers from the start are never reported.
  explicit CoverTree(std::span<const uint32_t> counts);

  /// Takes away one interval over the gaps [from, to), from < to, each of which must be covered.
  /// Appends the gaps that nothing covers any more to *bare, ascending.
  void Remove(uint32_t from, uint32_t to, BigVector<uint32_t>* bare);

 private:
  static constexpr uint32_t kBlock = 32;
  static constexpr int32_t kBare = 1 << 30;  // replaces the count of a gap that was reported

  void RemoveInBlock(uint32_t block, uint32_t from, uint32_t to);
  void RemoveBlocks(uint32_t from, uint32_t to);
  int32_t LeastOfBlock(uint32_t block) const;
  void Update(uint32_t node);
  void CollectFirst(BigVector<uint32_t>* bare);

  uint32_t leaves_ = 1;  // blocks, rounded up to a power of two
  BigVector<int32_t> counts_;
  // The minimum of a node is that of its children (or its
  // block) plus what was added to the whole node.
  BigVector<int32_t> least_, added_;
};

}  // namespace cleave
