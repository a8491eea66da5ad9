// Judges whether an application worked again after its faults, and whether those have met work.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Adds what the marks of harness/history/work_marks.h say to the result of the check `recovery`.
void JudgeWork(const RunFacts& facts, std::optional<CheckResult>* recovery);

}  // namespace cleave
