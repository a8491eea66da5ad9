// Checks a grow-only set: clients add elements and read the whole set. It asks the questions of
// Jepsen's set-full, also counts duplicates, and then checks linearizability itself: the reads must
// form a chain of growing sets that respects real time.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// An element is known from its acknowledgement, or from the first read that showed it. Anomalies:
///
///   lost                a known element is missing in a later read and in all reads after it
///   stale               a known element is missing in a later read and there again afterwards
///   unexpected          a read shows an element although no add of it can have happened
///   duplicated          one read shows an element twice
///   incomparable-reads  each of two reads shows an element that the other lacks
///   reordered           the reads show adds in another order than real time allows
///
/// If options.consistency_models allow stale reads, only `lost`, `unexpected` and `duplicated` are
/// anomalies. A known element is then lost if each node's last read lacks it.
///
/// Unknown if no read completed or a bound of `options` was reached. O(elements of all reads), plus
/// sorting the reads.
CheckResult CheckSet(const History& history, const CheckOptions& options);

/// Checks an eventually consistent set, such as Maelstrom's broadcast and g-set. Reads may be
/// stale, but each final read (final_reads.h) must have every known element.
CheckResult CheckEventualSet(const History& history, const CheckOptions& options);

}  // namespace cleave
