// CheckZones decides whether a register whose written values are unique is linearizable. It is
// exact, takes O(n log n) time, and handles chains of cas and crashed operations. It generalises
// Gibbons & Korach, "Testing shared memories", SIAM J. Comput. 1997.
//
// A block is a write, the cas that follow from it, and all reads of those values. It is contiguous
// in every linearization. F is the block's earliest return, S its latest call. Block A must precede
// block B if F_A < S_B. If every block is consistent in itself, the history is linearizable exactly
// if no two blocks must precede each other.
#pragma once

#include <vector>

#include "checkers/register/register_ops.h"

namespace cleave {

/// Two blocks that must precede each other, a block that contradicts itself, or an unwritten value.
struct ZoneViolation {
  enum class Kind : uint8_t {
    kUnwritten,  // ops[0] read, or cas'ed from, a value that nobody wrote
    kDoubleCas,  // ops[0] and ops[1] are cas from one value that was written once
    kCasCycle,   // ops[0]…: cas whose values come only from each other
    kFuture,     // ops[0] returned its value before ops[1], which wrote it, was called
    kBackwards,  // inside a chain: ops[1], of a later value, returned before ops[0] was called
    /// ops = x, y, z, r: x precedes y, and z precedes r. x and r are of one block, y and z of the
    /// other. x or z is UINT32_MAX if the initial state takes its place.
    kOverwritten,
  };
  Kind kind;
  std::vector<uint32_t> ops;  // indices into RegisterKey::ops
};

struct ZoneResult {
  /// False: values repeat. Then the violations are certain, but without any nothing is decided.
  bool applicable = true;
  /// Whether failed cas with a mismatch were ignored. If there are no violations, another engine
  /// has to check them, unless a first try has found them a place.
  bool ignored_mismatch = false, mismatches_fit = false;
  std::vector<ZoneViolation> violations;  // empty: linearizable, if nothing was ignored
  uint64_t count = 0;                     // of all violations; the vector holds the first few
};

/// `most` bounds the violations that are kept. Thread-safe, deterministic.
ZoneResult CheckZones(const RegisterKey& key, size_t most);

/// A register whose values repeat, as null does after deletes, with unique values instead. Each
/// write of such a value gets a value of its own, and all demands on it are dropped. So this key
/// allows all that the original does. Its operations have the same indices. O(operations).
RegisterKey WithoutRepeats(const RegisterKey& key);

/// Checks the zones of WithoutRepeats(key), whose violations are certain. If there are none, it
/// tries one order in which the dropped demands and the mismatches fit: see `mismatches_fit`.
ZoneResult CheckZonesWithoutRepeats(const RegisterKey& key, size_t most);

/// Which crashed operations can have mattered: those whose value was read, or was taken by a cas
/// that mattered. The others may be left out of any linearization. Indexed like key.ops.
std::vector<bool> CrashedThatMatter(const RegisterKey& key);

}  // namespace cleave
