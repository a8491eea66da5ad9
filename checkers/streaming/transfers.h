// Checks that the balances of a bank follow from its transfers. A constant total does not show
// that: a store keeps it even if it ignores or forgets every transfer.
#pragma once

#include "checkers/findings.h"

namespace cleave {

/// Each account must have an opening balance that explains all its reads. A read counts the
/// transfers that were acknowledged before its call, and may count those of unknown outcome and
/// those that overlap it. If the promise allows stale reads, only the final reads must count
/// anything. Sound, but not exact: each read of each account is bounded by itself, so transfers of
/// unknown outcome widen the bounds. O(operations · accounts).
Shown AccountForTransfers(Findings* findings);

}  // namespace cleave
