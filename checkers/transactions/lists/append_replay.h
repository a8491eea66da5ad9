// Replays list-append transactions one after the other, each as soon as its keys are in the state
// that it saw. Most histories are valid, and a valid one needs neither edges nor lists of readers.
#pragma once

#include "checkers/transactions/lists/append_history.h"

namespace cleave {

/// Returns for each transaction whether it was replayed, after all those that dependencies and real
/// time put before it. A transaction that was not replayed is on a cycle or behind one, with two
/// exceptions: it contradicts itself, or the replay was given up because it would have taken too
/// long. The observations of `appends` must have been checked. Throws OverBudget.
/// O(micro-operations), and for each transaction that must wait the logarithm of how many do.
std::vector<bool> Replay(const AppendHistory& appends);

}  // namespace cleave
