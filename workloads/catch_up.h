// Final reads of a store whose replicas may lag.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

/// After the workload's final reads, repeats `read` on each thread that saw fewer elements than all
/// threads together, for kConvergenceTime. While no thread has seen an acknowledged element, all
/// repeat it for kLongestLag. The history then tells lag from divergence and from loss.
void AddCatchUp(const Op& read, Workload* workload);

/// If reads may lag, each thread makes `read` and waits for kLongestLag before the workload's final
/// reads, which must then show even the last acknowledged write. Some stores refresh a copy only
/// when it is read.
void AwaitLag(const WorkloadOptions& options, const Op& read, Workload* workload);

}  // namespace cleave
