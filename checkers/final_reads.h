// Finds the reads at the end of a history, by which an eventually consistent store has converged.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <span>
#include <vector>

#include "checkers/checker.h"
#include "harness/history/faults/fault_spans.h"
#include "harness/history/history.h"

namespace cleave {

/// Whether the store promises kEventual or kConvergent.
bool IsEventual(const CheckOptions& options);

/// Whether the history marks its final reads, as Maelstrom does.
bool MarksFinalReads(const History& history);

/// The final reads with a result among `operations`, which are those of one key in call order. If
/// the history has no `marks`, a read is final if it is the last operation of its process and was
/// called after the last update. In a run with a final `phase`, they are each replica's last read
/// in it. O(operations).
std::vector<uint32_t> FinalReads(const History& history, std::span<const uint32_t> operations,
                                 bool marks, Position phase);

/// The last of `reads` on each replica. Both lists are in call order.
std::vector<uint32_t> LastOfEachReplica(const History& history, std::span<const uint32_t> reads);

/// Nanoseconds from the return of one operation to the call of another; 0 if that is not known.
int64_t TimeBetween(const History& history, uint32_t first, uint32_t last);

/// Whether kConvergenceTime lies between the return of one operation and the call of another.
bool HadTimeToConverge(const History& history, uint32_t first, uint32_t last);

/// Who has answered an operation: its node, or its process if the history names no node.
int64_t ReplicaOf(const History& history, uint32_t operation);

/// Picks each replica's last read of a thing. Only that read says what the replica has kept,
/// because a store may drop data that an earlier final read has shown.
class LastReads {
 public:
  explicit LastReads(const History& history) : history_(history) {}

  /// Must get the reads from the last to the first. `thing` is a key, or any other number.
  bool IsLast(uint32_t read, uint64_t thing = 0) {
    const auto [place, fresh] = last_.try_emplace({thing, ReplicaOf(history_, read)}, read);
    return fresh || place->second == read;
  }

 private:
  const History& history_;
  boost::unordered_flat_map<std::pair<uint64_t, int64_t>, uint32_t> last_;
};

struct ReplicaReads {
  uint32_t first, last;
};

/// The first and the last of `reads` on each node, of those that were called after `begin`.
/// `reads` are in call order.
std::vector<ReplicaReads> ReadsOfReplicas(const History& history, std::span<const uint32_t> reads,
                                          Position begin);

}  // namespace cleave
