// Checks locks with fencing tokens: no two processes may hold a lock at once, and tokens must grow.
#pragma once

#include "checkers/findings.h"

namespace cleave {

/// Each key is one lock. `acquire` returns the fencing token (see FencingToken), or nothing.
/// `release` gives the lock back. `commit` gives it back together with the work done under it; the
/// store refuses the commit (fail) if the process had lost the lock.
///
/// A process holds the lock from the return of its acquire to the call of its release. The outcome
/// of the release does not matter, because the process has stopped working by then. If a commit
/// ends the holding, it counts only if the commit was ok: refused work, or work of unknown outcome,
/// has harmed nobody. A holding that nothing ends lasts to the end of the history; if the history
/// has commits, it does not count.
///
/// With options.lease, a holding also ends that long after the call of its acquire, which is the
/// earliest time at which the lease can end. If a value has the field options.owner_field, it names
/// the holder in place of the process. Such an owner may acquire again, which renews its holding,
/// and may repeat a release of unknown outcome.
///
/// Anomalies, among the holdings that count:
///
///   two-holders  two processes hold a lock at once
///   old-token    an acquisition has no larger token than one that returned before it was called,
///                or than one whose holding was over before it returned
///   not-held     a process gives back a lock that it does not hold
///
/// Without leases and owners, this is exactly what linearizability of the model `fenced-mutex`
/// asks. Unknown if nobody held a lock. O(n log n), plus the number of holders at each acquisition.
CheckResult CheckLock(const History& history, const CheckOptions& options);

/// The same for a history that has other functions too. No lease ends a holding there. One without
/// a release counts only up to its fifth last `hold`, which shows four times a second that the
/// holder lives. Returns the number of such holdings.
uint64_t JudgeFinishedHoldings(Findings* findings);

}  // namespace cleave
