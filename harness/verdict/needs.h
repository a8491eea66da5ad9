// What an anomaly may have needed, so that a suite can tell it from those of another bug.
#pragma once

#include "harness/verdict/judge.h"

namespace cleave {

/// From the first event of the evidence to its last one. The audit sees only the end of the run,
/// and the operations that it cites are mere hints.
std::pair<Position, Position> TimeOfAnomaly(const History& history, const Anomaly& anomaly);

/// Adds the faults and the requests to the AnomalyContext of each anomaly.
void AddNeeds(const RecordedRun& run, const Judges& judges, std::vector<CheckResult>* results);

/// A checker lists only a few anomalies, and these may all follow a fault that the store does not
/// need in order to fail. So this checks the history up to the first fault of each kind, and adds
/// the earliest anomaly to an invalid result. That usually costs one check of a short history.
void AddEarlierAnomalies(const History& history, const Judges& judges, CheckResult* result);

}  // namespace cleave
