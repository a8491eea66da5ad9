// A store that stays down often says why, but perhaps on a node that nobody has waited for.
#pragma once

#include "harness/verdict/judge.h"

namespace cleave {

/// Adds to the first outage the warnings that no node had logged before its fault, and that go on
/// after the last healing. It also names a file that a fault has damaged, if these lines name it or
/// come from its node.
void QuoteNewLogLines(const RecordedRun& run, std::vector<CheckResult>* results);

}  // namespace cleave
