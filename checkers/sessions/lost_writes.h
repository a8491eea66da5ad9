// Finds an acknowledged write that the store has lost. The levels of consistency.h do not forbid
// this, because they say nothing about how late a read may be.
#pragma once

#include <optional>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Looks at the final reads of a run, which are called when the store has recovered and nobody
/// writes any more. A write to a key is lost if each node's last read of it shows a replaced value:
/// the initial one, one that a cas replaced, or one that its own session has overwritten. Returns
/// nothing for a history without final reads. Values must be unique. O(operations).
std::optional<Anomaly> FindLostWrite(const History& history, ValueId initial);

}  // namespace cleave
