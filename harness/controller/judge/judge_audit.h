// Makes a verdict of what the audit has recorded, and finds the last operations on what differs.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Has a result if the run had an audit. It is unknown if a step could not finish.
std::optional<CheckResult> JudgeAudit(const RunFacts& facts);

}  // namespace cleave
