// Names the most important things that a run has not tried, so that nobody takes a valid verdict
// for more than it is.
#pragma once

#include <string>
#include <vector>

#include "harness/controller/judge/run_checks.h"
#include "harness/suite/results/omissions.h"

namespace cleave {

struct TargetInfo;

/// Replicas, transactions, other workloads and the classic faults, each with the option that tries
/// it. `target` is nullptr if it is unknown, and then only the faults are named.
std::vector<std::string> UntriedByRun(const TargetInfo* target, const TestOptions& options,
                                      const History& history);

Omissions OmissionsOfRun(const RecordedRun& run, const TestRecord& test, Verdict verdict);

/// Lists the faults that the machine could not inject. It is unknown if one of them was required.
std::optional<CheckResult> JudgeMissingFaults(const RunFacts& facts);
/// An earlier check knows only that such a fault never started.
void DropGapsOfMissingFaults(const RunFacts& facts, const CheckResult& own, Judgement* earlier);

}  // namespace cleave
