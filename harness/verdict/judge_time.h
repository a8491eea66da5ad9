// What it means for the verdict that the nodes' time has run faster.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Says how much of that time has passed. If some program has kept real time meanwhile, its peers
/// may have given up on it, and its own timeouts have not come. The run then neither passes, nor
/// fails by what happened from then on.
std::optional<CheckResult> JudgeFasterTime(const RunFacts& facts);

}  // namespace cleave
