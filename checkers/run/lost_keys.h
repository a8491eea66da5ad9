// Finds keys that are gone at the end of a run. A level that allows stale reads accepts an absent
// key, but no store may forget what it has acknowledged.
#pragma once

#include <optional>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// A key is lost if each node's last read finds it absent, the latest at least 5 s after a write to
/// it was acknowledged. It knows registers and transactions. No result if no key is lost.
/// O(micro-operations).
std::optional<CheckResult> FindLostKeys(const History& history);

/// The same for keys that are still there. All last reads agree on a list that lacks an
/// acknowledged element, or on a value that an acknowledged cas or transaction has read and
/// replaced. No value may be written twice to a key. O(micro-operations · length of a list).
std::optional<CheckResult> FindLostLastWrites(const History& history);

}  // namespace cleave
