// Writes that took effect although the store had answered them with an error.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Adds the write's error to a read of a failed write, because the client may have misjudged it.
void QuoteErrorOfFailedWrite(const History& history, Anomaly* anomaly);

/// Linearizability lets a write of unknown outcome take effect at any time. With the error
/// "next-read-decides", a store promises more: if a later read misses the write, no read after that
/// one returns it (strict linearizability: Aguilera and Frølund, 2003). Only values that were
/// written once are judged. No result without such a write. O(such writes · operations of a key).
std::optional<CheckResult> FindRevivedWrites(const History& history, size_t most_listed = 16);

/// The same as a row of the table. Under a weaker promise, a stale read would explain a miss.
std::optional<CheckResult> JudgeRevivedWrites(const RunFacts& facts);

}  // namespace cleave
