// The checkers assume that a store begins empty. With private files, a node sees the user's old
// data unless the target file hides it, and the store is not to blame for serving that.
#pragma once

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Has a result if a node had copies for a view, or has met old files. It is unknown if the run is
/// invalid, and a client has seen data from before the run.
std::optional<CheckResult> JudgePrivateFiles(const RunFacts& facts);
/// Then invalid results become unknown, and keep their anomalies.
void ExcuseOldData(const RunFacts& facts, const CheckResult& own, Judgement* earlier);

}  // namespace cleave
