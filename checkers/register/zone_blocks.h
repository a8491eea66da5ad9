// The blocks of a register whose values are unique; see register_zones.h.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/register/register_ops.h"

namespace cleave {

/// What is known of one value: its writer, the cas that replaced it, and its extreme reads.
struct ValueFacts {
  uint32_t writer = kNone;      // a write or cas
  uint32_t consumer = kNone;    // the cas that replaced it
  uint32_t early_read = kNone;  // the read that returned first
  uint32_t late_read = kNone;   // the read that was called last
  bool visited = false;
};

struct ZoneBlock {
  int64_t f;  // -1: the initial block
  int64_t s;
  uint32_t f_op, s_op;  // the first to return, the last to be called; kNone: the initial state
  uint32_t root;        // the value that its chain begins with
  uint32_t blamed;      // the last operation reported as called too late; kNone: none yet
};

/// Tries one linearization of `original` in which all fits that the zones of `key` have ignored.
/// `key` is `original`, or WithoutRepeats of it. False says nothing. The zones must have found no
/// violation, and `blocks` are sorted by F. O(n log n).
bool MismatchesFit(const RegisterKey& key, const RegisterKey& original,
                   std::span<const ValueFacts> facts, std::span<const ZoneBlock> blocks);

}  // namespace cleave
