// Judges what a run has recorded of a user's commands.
#pragma once

#include "checkers/checker.h"
#include "harness/history/verdict.h"
#include "harness/record/recorded_command.h"

namespace cleave {

/// Judges by the marks, and executes nothing.
CheckResult JudgeCommands(const History& history);
/// Vacuous unless --run had answers before the faults and after them, and the faults met it at
/// work.
CheckResult JudgeVacuousCommands(const History& history, const CheckOptions& options);
/// Puts the store's answers in place of the number of operations in the figures of
/// `availability`, and takes out the latencies. Suites, comparisons and trends read these.
void FitFiguresToExchanges(const History& history, CheckResult* result);

}  // namespace cleave
