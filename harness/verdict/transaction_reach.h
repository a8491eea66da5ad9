// Says which writes of an anomaly's transaction were read, and through which nodes. A transaction
// that is torn between its shards shows that way. No verdict depends on this.
#pragma once

#include "harness/history/history.h"
#include "harness/history/verdict.h"

namespace cleave {

/// Adds a line to the first anomalies that cite a transaction whose writes have not met the fate
/// that its outcome promises. O(micro-operations) for each of them.
void AddReachOfTransactions(const History& history, std::vector<CheckResult>* results);

}  // namespace cleave
