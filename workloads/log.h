// The workload log: sends to append-only logs, and polls of them.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

Workload MakeLog(const WorkloadOptions& options);

}  // namespace cleave
