// Judges the exits of servers that a run has recorded: see harness/run/nodes/crash_watch.h.
#pragma once

#include <optional>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Invalid if a server crashed. Unknown if something outside the test ended one. No result if all
/// servers ended only when they were asked to.
std::optional<CheckResult> JudgeCrashes(const History& history);

/// Says in the anomalies of JudgeRecovery why each node is missing: that its server ends at every
/// start, and which fault came before. Those anomalies go first, and their detail has
/// "failed-starts" and the "point" of the fault, if it has one.
void ExplainMissingNodes(const History& history, CheckResult* recovery);

}  // namespace cleave
