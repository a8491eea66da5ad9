// Numbers the versions of all keys in one pass over the lists and one over the transactions. Most
// histories are valid, and a valid one needs no more. Keys on which something may be
// wrong are marked.
#pragma once

#include "checkers/transactions/lists/append_history.h"

namespace cleave {

/// Sets the versions, the positions of appends and which transactions happened, except for the keys
/// that it marks as suspect. Cycles are the only anomalies that the other keys can have. Returns
/// whether some keys are suspect. Throws OverBudget. O(elements of the longest lists +
/// micro-operations).
bool NumberVersions(AppendHistory* appends);

/// Numbers the versions of the suspect keys, once the positions of their appends are known.
void NumberSuspectVersions(AppendHistory* appends);

}  // namespace cleave
