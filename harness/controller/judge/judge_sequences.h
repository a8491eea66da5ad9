// Finds the sequences that have tested nothing, because the store refused their requests.
#pragma once

#include <optional>

#include "harness/controller/judge/run_checks.h"

namespace cleave {

/// The values of the "sequence" events, for those who do not read the history. A sequence whose
/// requests the store did not accept is {"refused": NAME} instead of {"played": NAME}.
Json SequenceEventsOf(const History& history);

/// Lists the refused sequences as not checked. No result if there are none.
std::optional<CheckResult> JudgeSequences(const RunFacts& facts);

}  // namespace cleave
