// register: read, write and cas over independent keys.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

Workload MakeRegister(const WorkloadOptions& options);
/// Replaces its operations by those for a store that promises eventual consistency.
void MakeConflicts(const WorkloadOptions& options, Workload* workload);

}  // namespace cleave
