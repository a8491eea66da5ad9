// The final reads of a store that promises eventual consistency.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

/// Whether it is one of the built-in workloads register, register-delete, set and counter.
bool CanConverge(const Workload& workload);

/// Lets registers make conflicts, and replaces the final reads. Every key is read from every node,
/// round after round, until the nodes keep agreeing on a value that the `promise` allows. They have
/// `patience` nanoseconds for that. See harness/run/convergence_stages.h for the stages.
void AimAtConvergence(const WorkloadOptions& options, std::string_view promise, int64_t patience,
                      Workload* workload);

}  // namespace cleave
