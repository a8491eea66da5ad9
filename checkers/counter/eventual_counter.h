// Checks an eventually consistent counter, such as Maelstrom's g-counter and pn-counter.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// A read may miss any adds, but each final read (final_reads.h) must return the sum of all
/// acknowledged adds and of some crashed ones. Final reads may differ only if a crashed add can
/// have taken effect between them, and never at the promise kEventual. Unknown without a final
/// read. O(events + crashed adds · ranges of their sums).
CheckResult CheckEventualCounter(const History& history, const CheckOptions& options);

}  // namespace cleave
