// Judges whether every node served again once all faults had been healed.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Invalid if a node did not serve again in time. Unknown if something else than the store may have
/// kept it from that: a fault that could not be healed, or a failure of the run itself.
std::optional<CheckResult> JudgeRecovery(const RunFacts& facts);
std::string HeadlineOfRecovery(const CheckResult& result);

}  // namespace cleave
