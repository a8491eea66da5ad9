// Judges what the target of a described store has recorded about its servers: see
// targets/common/user/leader_probe.h for the event "term", and user_target.cc for "unclean-stop".
#pragma once

#include <optional>

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// Names the servers that Cleave killed because they did not stop in time. That is no anomaly, but
/// it may explain one. No result if every stop was clean.
std::optional<CheckResult> SummarizeStops(const RunFacts& facts);

}  // namespace cleave
