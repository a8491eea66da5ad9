// Checks counters: numbers are added, also negative ones, and each read must return a possible sum.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Each ok read must lie between the smallest and the largest sum that real time allows. Adds that
/// were acknowledged before the read was called count. Adds that were called before the read
/// returned may count, and a crashed add may count in every later read. This is Jepsen's counter,
/// but it allows negative amounts. Exact for a single read if all amounts are 1 or -1; otherwise
/// the condition is necessary but not sufficient. Unknown without a read. O(events).
CheckResult CheckCounter(const History& history, const CheckOptions& options);

/// A read may miss any adds, but each final read (final_reads.h) must return the sum of all
/// acknowledged adds and of some crashed ones. Final reads may differ only if a crashed add can
/// have taken effect between them, and never at the promise kEventual. Unknown without a final
/// read. O(events + crashed adds · ranges of their sums).
CheckResult CheckEventualCounter(const History& history, const CheckOptions& options);

/// Invalid if two ok `generate` of a key returned the same value. Unknown if none returned a value.
/// Exact. O(operations + values).
CheckResult CheckUniqueIds(const History& history, const CheckOptions& options);

}  // namespace cleave
