// Measures how long the store did not answer, for each node and during each fault.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// Always valid: it only gives figures for the report, in milliseconds. The reason says during how
/// many faults of a second or more nothing succeeded. For each fault:
///
///   alone             whether no other fault was in force before it was healed
///   first-ok-ms       from the fault to the first ok operation that was called during it; null if
///                     nothing succeeded until the fault stopped
///   write-gap-ms      the longest time without an acknowledged write, from the start of the
///                     injection until the next fault; also for the whole run
///   all-recovered-ms  from the heal until each node that had served before had served again
///
/// For each fault and node, and for all nodes together:
///
///   first-error-ms  from the fault to the first operation that was not ok
///   recovery-ms     from the heal to the first ok operation that was called after it
///   longest-gap-ms  the longest time without an ok operation from the fault until the recovery
///
/// For each node, and for all together, it also gives the longest time without an ok operation in
/// the whole run. For the run it gives how many answers came while clients asked, in what share of
/// that time (served-share), and how long they took (fault_latency.h). A failed operation that
/// tells what the state was (mismatch, observed) is an answer, so it counts as ok.
/// O(operations + answers during each fault), plus sorting by time.
CheckResult CheckAvailability(const History& history, const CheckOptions& options);

}  // namespace cleave
