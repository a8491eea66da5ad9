// Names the most important things that a run has not tried, so that nobody takes a valid verdict
// for more than it is.
#pragma once

#include <string>
#include <vector>

#include "harness/history/history.h"
#include "harness/run/test_options.h"

namespace cleave {

struct TargetInfo;

/// Replicas, transactions, other workloads and the classic faults, each with the option that tries
/// it. `target` is nullptr if it is unknown, and then only the faults are named.
std::vector<std::string> UntriedByRun(const TargetInfo* target, const TestOptions& options,
                                      const History& history);

}  // namespace cleave
