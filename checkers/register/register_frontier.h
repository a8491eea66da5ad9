// CheckFrontier decides whether a register with read, write and cas is linearizable, for any values
// and any crashes. It is sound and complete. The problem is NP-complete: the time is exponential in
// the concurrency at worst, but short where dominance prunes.
//
// A configuration is one state that the past can have led to (frontier_pass.h). Nearly all of them
// are of no use, so the search keeps only a few promising ones: a beam. If they reach the end, the
// register is linearizable. If they get stuck at a return, two searches near that place take turns,
// and both grow until one succeeds:
//
// - One goes back and tries a wider beam. If it gets past the return, the small beam goes on.
// - The other merges configurations instead of leaving them out, and so allows too much. If even it
//   is stuck, the register is not linearizable.
//
// These are the restricted and relaxed decision diagrams of discrete optimisation.
#pragma once

#include <atomic>
#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.h"
#include "checkers/register/register_ops.h"

namespace cleave {

struct FrontierBounds {
  static constexpr size_t kFirstBeam = 8;

  Budget budget;  // its memory is for configurations
  /// How many configurations are kept while all goes well. The other sizes of the search are
  /// multiples of it.
  size_t first_beam = kFirstBeam;
  const std::atomic<bool>* stopped = nullptr;  // becomes true if the time ends early

  bool Late(uint64_t steps) const { return (stopped != nullptr && *stopped) || budget.Over(steps); }
};

struct FrontierResult {
  enum class Decision : uint8_t { kLinearizable, kViolation, kOutOfTime, kOutOfMemory };
  Decision decision = Decision::kLinearizable;
  /// kViolation: no configuration survived the return of this operation (an index into `ops`).
  uint32_t failed = 0;
  /// kViolation: the values that the register could have
  /// had just before that return, if `failed` was not done.
  std::vector<uint32_t> possible;
  /// Whether it could also have had a value that no operation asks about, from a crashed operation.
  bool possible_unasked = false;
  /// The most configurations held at once. The positions and the number of open operations (crashed
  /// ones included) say where in the history that was.
  size_t most_configurations = 1;
  Position hardest_from = 0, hardest_to = 0;
  uint32_t hardest_open = 0;
};

/// `ops` are in call order. Their values are below `values`, and RegisterKey::kInitial is the
/// first. Thread-safe.
FrontierResult CheckFrontier(std::span<const RegisterOp> ops, size_t values,
                             const FrontierBounds& bounds);

}  // namespace cleave
