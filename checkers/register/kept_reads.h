// Which reads take part in a check that judges the conditions of cas, and not the reads.
#pragma once

#include "checkers/register/register_ops.h"

namespace cleave {

enum class RegisterReads : uint8_t {
  kLinearizable,  // all
  kMayLag,        // those that no lag explains
  kOfFailedCas,   // those of them that show the value of a failed cas
  kAtRest,        // those too, and the last one of each time in which no change was under way
};

/// Drops the other reads of key number `i`. O(n log n).
void KeepReads(const History& history, const ByKey& keys, size_t i, RegisterReads reads,
               RegisterKey* key);

}  // namespace cleave
