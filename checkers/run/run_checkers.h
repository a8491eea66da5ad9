// The checkers that judge a run as a whole, beside the checker of its workload. Each has a file of
// its name.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/checker.h"
#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Unknown if nothing was ok, or if a function was called and never ok, because then it was not
/// tested. Otherwise valid. `cas` is excepted, because it may never meet the value that it expects.
/// O(n).
CheckResult CheckStats(const History& history, const CheckOptions& options);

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
/// that time (served-share), and how long they took (LatencyByFault). A failed operation that
/// tells what the state was (mismatch, observed) is an answer, so it counts as ok.
/// O(operations + answers during each fault), plus sorting by time.
CheckResult CheckAvailability(const History& history, const CheckOptions& options);

/// kVacuous if fewer than ten operations were ok, if a function was called and never ok (for cas, a
/// mismatch will do), if no transaction that writes was ok, if data was written and never read, or
/// if a requested fault was never proven. A proof is a fault that started without an error and took
/// effect while operations were open, an ok write before its end, and an ok operation that was
/// called after its start. The reason quotes the commonest error. O(operations).
CheckResult CheckVacuous(const History& history, const CheckOptions& options);

/// The same for functions that a user has named. Any of them may read, and a refusal is an answer.
CheckResult JudgeVacuous(const History& history, const CheckOptions& options, bool own_functions);

/// The same rules for the faults, for a history whose operations need other ones. `missing` says
/// what these have found, and `enough` what the run has done otherwise.
CheckResult JudgeFaultsAlone(const History& history, const CheckOptions& options,
                             std::vector<std::string> missing, const std::string& enough);

/// Each read that misses or finds an acknowledged write bounds the lag of its node. If a fault came
/// between, the lag counts from the fault's end. `type` is "register", "set" or "counter". `limit`
/// is in nanoseconds; 0: there is none. With `during_faults`, no fault excuses an older miss.
///
/// In the data, "calm" and "faults" have times as [low, high] in milliseconds, with null for no
/// bound. "series" has [when, age of the write, missed] for a chart.
CheckResult MeasureLag(const History& history, std::string_view type, int64_t limit,
                       bool during_faults = false);

/// Nothing if no value is torn. No consistency level allows one.
std::optional<CheckResult> FindTornValues(const History& history);

}  // namespace cleave
