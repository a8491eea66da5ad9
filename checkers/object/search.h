// Linearizability of any model by search, for histories that no exact fast path covers. It is sound
// and complete, and bounded in time and memory. The problem is NP-complete, so the time is
// exponential at worst. Two searches that explode on different histories run beside each other:
//  - The frontier keeps all configurations that the past can have led to. Operations are linearized
//    just in time, when one of them returns (Lowe, "Testing for linearizability", 2017).
//  - The depth-first search tries one order to its end and remembers what failed (Wing & Gong 1993,
//    with Lowe's memory of configurations).
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.h"
#include "checkers/object/model.h"

namespace cleave {

struct SearchBounds {
  Budget budget;
  uint64_t steps = UINT64_MAX;                 // configurations looked at
  const std::atomic<bool>* stopped = nullptr;  // becomes true when another search has decided
};

struct SearchResult {
  enum class Decision : uint8_t { kLinearizable, kViolation, kOutOfTime, kOutOfMemory, kStopped };
  Decision decision = Decision::kStopped;
  const char* engine = "";
  /// kViolation: the shortest prefix without a possible order ends with the return of this
  /// operation. An index into the operations.
  uint32_t failed = 0;
  /// kLinearizable: a linearization. kViolation: the longest one that was found of the operations
  /// before `failed` returned. Indices into the operations.
  std::vector<uint32_t> order;
  /// kViolation: the states that the object can have been in if `failed` is not done, in words.
  std::vector<std::string> possible;
  /// The most configurations held at once, between which positions that was, and how many
  /// operations were open.
  size_t most_configurations = 0;
  Position hardest_from = 0, hardest_to = 0;
  uint32_t hardest_open = 0;
};

/// One search alone. Operations in call order. Thread-safe.
SearchResult SearchFrontier(const Model& model, std::span<const ModelOp> ops,
                            const SearchBounds& bounds);
SearchResult SearchDepthFirst(const Model& model, std::span<const ModelOp> ops,
                              const SearchBounds& bounds);

/// Runs the frontier alone for a moment, then both searches on two threads until one decides.
/// These share the memory.
SearchResult Search(const Model& model, std::span<const ModelOp> ops, const SearchBounds& bounds);

}  // namespace cleave
