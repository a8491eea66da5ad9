// The random tables and transactions of the workload `sql`.
#pragma once

#include <vector>

#include "harness/run/workload.h"
#include "workloads/types/sql/statements.h"

namespace cleave::predicates {

/// The features of a table. A bug that is frequent with one feature would hide others, so each
/// table has only some (Groce et al., "Swarm testing", 2012).
Features DrawFeatures(FeatureChoice choice, Random& random);

/// All transactions of a table, in the order of their calls. Those of a batch follow each other.
std::vector<Transaction> DrawTransactions(const SqlTable& table, const WorkloadOptions& options,
                                          Random& random);

}  // namespace cleave::predicates
