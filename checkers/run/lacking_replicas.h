// Finds the replicas that end without an acknowledged write, while others show it. A checker calls
// each such read stale, which sounds like a lag. But the store has had its time, so it is damage.
#pragma once

#include <optional>

#include "harness/history/final_replicas.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// For registers, sets and lists of a store that promises fresh reads. The anomaly is `diverged`.
/// No result if every replica has caught up, or may still do so. O(operations · nodes).
std::optional<CheckResult> FindLackingReplicas(const History& history,
                                               const FinalReplicas& replicas);

}  // namespace cleave
