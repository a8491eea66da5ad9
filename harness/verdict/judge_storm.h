// Judges what a storm of leaders has recorded, and says if faults have caused no snapshot.
#pragma once

#include "harness/verdict/run_checks.h"

namespace cleave {

/// Invalid if a connected majority has not served, although it had to. Vacuous if none has
/// served. Without such a storm, there is a result only if the store has stopped failing over.
std::optional<CheckResult> JudgeMajorities(const RunFacts& facts);

/// Lists the storms and sequences that were meant to cause a snapshot and have shown none as not
/// checked, and in its data as "unseen". No result if there are none.
std::optional<CheckResult> NoteMissingSnapshots(const RunFacts& facts);

}  // namespace cleave
