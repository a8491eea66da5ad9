// Makes a verdict of what the audit has recorded, and finds the last operations on what differs.
#pragma once

#include "harness/controller/judge/judge.h"

namespace cleave {

/// Adds the result "audit", if the run had one. What the audit could not check makes the verdict
/// unknown only with --audit, so that a missing tool fails no test that did not ask for it.
void AddAudit(const TestRecord& test, const History& history, Judgement* judgement);

}  // namespace cleave
