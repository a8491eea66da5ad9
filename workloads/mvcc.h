// mvcc: a versioned key-value store, used as etcd's users do. See docs/reference/mvcc.md.
#pragma once

#include "harness/run/workload.h"

namespace cleave {

Workload MakeMvcc(const WorkloadOptions& options);
Workload MakeMvccNoCompaction(const WorkloadOptions& options);
Workload MakeMvccOldReads(const WorkloadOptions& options);

}  // namespace cleave
