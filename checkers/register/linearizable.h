// Linearizability of registers with read, write and cas, judged key by key. That loses nothing: a
// history is linearizable exactly if the part of each object is (Herlihy & Wing 1990; Horn &
// Kroening, "Faster linearizability checking via P-compositionality", 2015).
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// The verdict is exact. A key whose written values are unique takes O(n log n).
/// Other keys, and some with mismatched cas, need the search in
/// register_frontier.h, within the time and memory of `options`. Two threads share
/// the keys; the result does not depend on their timing unless a bound was reached.
CheckResult CheckLinearizable(const History& history, const CheckOptions& options);

/// The same for the writes alone, so that it judges only whether each cas succeeded rightly. A read
/// may return any value whose write was called before the read returned, and did not fail. The
/// verdict is unknown unless one cas has succeeded and another has met a mismatch.
CheckResult CheckConditions(const History& history, const CheckOptions& options);

/// Finds the violations of CheckConditions for which no read is to blame, if another check judges
/// the reads. A read counts only if it shows a cas that has failed. With `fresh_reads`, so does the
/// last read of each time in which no change of its key was under way.
CheckResult JudgeConditionsAlone(const History& history, const CheckOptions& options,
                                 bool fresh_reads);

}  // namespace cleave
