// Judges the exits of servers that a run has recorded: see harness/run/crash_watch.h.
#pragma once

#include <optional>

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Invalid if a server crashed. Unknown if something outside the test killed one. No result if all
/// servers ended only when they were asked to.
std::optional<CheckResult> JudgeCrashes(const History& history);

}  // namespace cleave
