// Finds the reads at the end of a history, by which an eventually consistent store has converged.
#pragma once

#include <span>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

/// Whether the history marks its final reads, as Maelstrom does.
bool MarksFinalReads(const History& history);

/// The final reads with a result among `operations`, which are those of one key in call order. If
/// the history has no `marks`, a read is final if it is the last operation of its process and was
/// called after the last update. O(operations).
std::vector<uint32_t> FinalReads(const History& history, std::span<const uint32_t> operations,
                                 bool marks);

}  // namespace cleave
