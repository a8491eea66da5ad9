// Says which replica groups a run has attacked.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Names the groups, and how Cleave knows them. A group has had a turn if a storm was played in it,
/// or if a fault has struck its leader. Any member stands in for a leader that is not known. Groups
/// without a turn are listed as not checked. No result if the run has recorded no groups.
std::optional<CheckResult> JudgeGroups(const RunFacts& facts);

}  // namespace cleave
