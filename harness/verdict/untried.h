// Names the most important things that a run has not tried, so that nobody takes a valid verdict
// for more than it is.
#pragma once

#include <string>
#include <vector>

#include "harness/record/omissions.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

/// Those of the faults that every store meets which have not struck in this run.
std::vector<std::string> UntriedFaults(const TestOptions& options, const History& history);

Omissions OmissionsOfRun(const RecordedRun& run, const TestRecord& test, Verdict verdict);

/// Lists the faults that the machine could not inject. It is unknown if one of them was required.
std::optional<CheckResult> JudgeMissingFaults(const RunFacts& facts);
/// An earlier check knows only that such a fault never started.
void DropGapsOfMissingFaults(const RunFacts& facts, const CheckResult& own, Judgement* earlier);

}  // namespace cleave
