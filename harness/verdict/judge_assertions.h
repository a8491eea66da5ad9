// Judges the assertions that the servers and a user's commands have reported.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Invalid if one has failed without an excuse. No result if the run has none. Its data lists under
/// "reached" the ids of the Sometimes and Reachable that have held.
std::optional<CheckResult> JudgeAssertions(const RunFacts& facts);

}  // namespace cleave
