// Two final reads that differ prove a divergence, but they come long after its cause.
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Adds the last write or delete of the register to a divergence that cites only its reads, so that
/// the report and the finding's id look at the faults from then on. O(operations).
void CiteLastWrite(const History& history, Anomaly* anomaly);

}  // namespace cleave
