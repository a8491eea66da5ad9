// What an anomaly may have needed, so that a suite can tell it from those of another bug.
#pragma once

#include "harness/controller/judge/judge.h"

namespace cleave {

/// Adds these lists to "needs" in the detail of each anomaly:
/// - "faults" took effect before it, such as "partition:leader".
/// - "near" are at most three of them, which its evidence points to. Absent if none stands out.
///   An admin operation is near a moment only if no other fault has struck by then.
/// - "requests" are the kinds and features of the workload api that each affected scope has got. If
///   no scope is known, they are those of the whole run.
void AddNeeds(const RecordedRun& run, std::vector<CheckResult>* results);

}  // namespace cleave
