// Finds the reads at the end of a history, by which an eventually consistent store has converged.
#pragma once

#include <span>
#include <vector>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

/// Whether the history marks its final reads, as Maelstrom does.
bool MarksFinalReads(const History& history);

/// The final reads with a result among `operations`, which are those of one key in call order. If
/// the history has no `marks`, a read is final if it is the last operation of its process and was
/// called after the last update. O(operations).
std::vector<uint32_t> FinalReads(const History& history, std::span<const uint32_t> operations,
                                 bool marks);

/// Nanoseconds from the return of one operation to the call of another; 0 if that is not known.
int64_t TimeBetween(const History& history, uint32_t first, uint32_t last);

/// Whether kConvergenceTime lies between the return of one operation and the call of another.
bool HadTimeToConverge(const History& history, uint32_t first, uint32_t last);

struct ReplicaReads {
  uint32_t first, last;
};

/// The first and the last of `reads` on each node, of those that were called after `begin`.
/// `reads` are in call order.
std::vector<ReplicaReads> ReadsOfReplicas(const History& history, std::span<const uint32_t> reads,
                                          Position begin);

}  // namespace cleave
