// Final reads of a set whose replicas may lag.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

/// After the workload's final reads, repeats `read` on each thread that saw fewer elements than all
/// threads together, for kConvergenceTime. The history then tells lag from divergence.
void AddCatchUp(const Op& read, Workload* workload);

}  // namespace cleave
