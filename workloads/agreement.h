// The final reads of a store that promises eventual consistency.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

/// Whether it is one of the built-in workloads register, register-delete, set and counter.
bool CanConverge(const Workload& workload);

/// Lets registers make conflicts, and replaces the final reads. One client of each node reads every
/// key, round after round, until the nodes agree on a value that the checker accepts. The last
/// round begins after `patience` nanoseconds.
void AimAtConvergence(const WorkloadOptions& options, int64_t patience, Workload* workload);

}  // namespace cleave
