// Judges a store that stops serving in the main phase, and finds the fault at which it stopped.
#pragma once

#include <optional>
#include <string>

#include "harness/history/faults/fault_spans.h"
#include "harness/verdict/run_checks.h"

namespace cleave {

/// The first time at which the store served nobody for all of its recovery time, although no fault
/// was in force. It counts even if a later restart has cured the store. O(operations).
std::optional<Anomaly> FindStandstill(const RunFacts& facts);

/// The first fault after which no write succeeded until `end`: on this node if all nodes used to
/// take writes, or else on any. nullptr if one has succeeded after the last fault. O(operations).
const FaultSpan* FaultThatEndedService(const History& history, const std::string& node,
                                       Position end);

}  // namespace cleave
