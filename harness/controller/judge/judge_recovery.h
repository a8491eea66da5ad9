// Judges whether every node served again once all faults had been healed.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Invalid if a node did not serve again in time. Unknown if something else than the store may have
/// kept it from that: a fault that could not be healed, or the run itself `failed`.
CheckResult JudgeRecovery(const Recovery& recovery, bool failed);

/// The same as a row of the table, with the reason why each node is missing.
std::optional<CheckResult> JudgeRecoveryOfRun(const RunFacts& facts);
std::string HeadlineOfRecovery(const CheckResult& result);

}  // namespace cleave
