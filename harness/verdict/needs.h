// What an anomaly may have needed, so that a suite can tell it from those of another bug.
#pragma once

#include "harness/verdict/judge.h"

namespace cleave {

/// Adds the faults and the requests to the AnomalyContext of each anomaly.
void AddNeeds(const RecordedRun& run, const Judges& judges, std::vector<CheckResult>* results);

}  // namespace cleave
