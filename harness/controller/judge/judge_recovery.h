// Judges whether every node served again once all faults had been healed.
#pragma once

#include "harness/history/verdict.h"
#include "harness/run/record/test_record.h"

namespace cleave {

/// Invalid if a node did not serve again in time. Unknown if something else than the store may have
/// kept it from that: a fault that could not be healed, or the run itself `failed`.
CheckResult JudgeRecovery(const Recovery& recovery, bool failed);

}  // namespace cleave
