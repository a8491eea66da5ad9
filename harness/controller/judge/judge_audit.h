// Makes a verdict of what the audit has recorded, and finds the last operations on what differs.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Has a result if the run had an audit. What the audit could not check makes the verdict
/// unknown only with --audit, so that a missing tool fails no test that did not ask for it.
std::optional<CheckResult> JudgeAudit(const RunFacts& facts);

}  // namespace cleave
