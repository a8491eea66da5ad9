// What it means for the verdict that a store has used calls which Cleave's disk or clock cannot
// model: see harness/cluster/calls/unmodelled.h.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

inline constexpr char kFaultModel[] = "fault-model";

/// Has a result if a node of the run has used such calls. It is unknown if the run is invalid, and
/// one of them may break a correct store.
std::optional<CheckResult> JudgeUnmodelled(const RunFacts& facts);
/// Then invalid results become unknown, and keep their anomalies.
void ExcuseUnmodelled(const RunFacts& facts, const CheckResult& model, Judgement* earlier);

}  // namespace cleave
