// Workloads that each ask one question about order or uniqueness, after Jepsen's tests of
// CockroachDB and Hazelcast.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

Workload MakeComments(const WorkloadOptions& options);
Workload MakeSequential(const WorkloadOptions& options);
Workload MakeMonotonic(const WorkloadOptions& options);
Workload MakeUniqueIds(const WorkloadOptions& options);

}  // namespace cleave
