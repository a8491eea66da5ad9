// Whether each step of a --schedule has done its work.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Names the steps that failed, never started or showed no effect. No result if there are none.
std::optional<CheckResult> ResultOfSteps(const Json& schedule, const History& history);

/// The same as a row of the table. It only judges a run that would pass otherwise, because any
/// other may have ended before its schedule.
std::optional<CheckResult> JudgeSteps(const RunFacts& facts);
/// The checker "vacuous" must then not say that every fault took effect.
void WithdrawProofOfFaults(const RunFacts& facts, const CheckResult& steps, Judgement* earlier);

}  // namespace cleave
