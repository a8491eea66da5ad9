// Finds the faults that lie where the cause of a missing write can lie. A power loss cannot take
// a write that came after it, and it cannot explain a read that missed the write before it.
#pragma once

#include <set>
#include <string>

#include "harness/history/faults/fault_spans.h"
#include "harness/history/verdict.h"
#include "harness/record/anomaly_context.h"

namespace cleave {

/// "partition:leader"
std::string NameWithShape(const FaultSpan& span);

/// See AnomalyContext::places. `fresh_reads`: the first read that lacks the write has missed it,
/// and was not merely behind. O(operations).
std::set<FaultsByPlace> PlacesOfCauses(const History& history, const Anomaly& anomaly,
                                       bool fresh_reads);

}  // namespace cleave
