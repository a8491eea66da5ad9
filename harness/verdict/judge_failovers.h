// The results "failovers" and "schedule" of a run: how often its leader changed, what each failover
// cost, and whether that is within --max-rto and --max-rpo.
#pragma once

#include <string>

#include "harness/verdict/run_checks.h"

namespace cleave {

std::optional<CheckResult> JudgeFailovers(const RunFacts& facts);
/// With --max-rpo, lost writes within that limit no longer make the first result invalid.
void AcceptBoundedLosses(const RunFacts& facts, const CheckResult& failovers, Judgement* earlier);

/// A schedule that waits for a new leader is about the failover, so without one it tests nothing.
std::optional<CheckResult> JudgeSchedule(const RunFacts& facts);

/// Replaces the limits that the run was given, where a text is not empty. Throws UsageError, also
/// if the run is not judged `as_run`.
void SetFailoverLimits(const std::string& rto, const std::string& rpo, bool as_run,
                       RecordedRun* run);

/// The results of a version that knew no failovers, with their table. No verdict changes.
Judgement WithFailoverTable(const RecordedRun& run, Judgement stored);

}  // namespace cleave
