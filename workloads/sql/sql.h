// The workload `sql`: see docs/sql.md.
#pragma once

#include <vector>

#include "harness/run/workload.h"
#include "workloads/types/sql/statements.h"

namespace cleave {

Workload MakeSql(const WorkloadOptions& options);
Workload SqlWithFeatures(const WorkloadOptions& options, predicates::FeatureChoice choice);

/// Plays script i on table i + 1, and ends after the last one. No script may have more
/// transactions than the run has threads.
Workload SqlOfScripts(std::vector<predicates::Script> scripts);

}  // namespace cleave
