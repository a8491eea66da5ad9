// Gives the requests and the watches of a report to the checker mvcc.
#pragma once

#include "checkers/etcd/etcd_ops.h"
#include "checkers/findings.h"

namespace cleave {

/// `incomplete`: other requests may have changed the keys. Returns the number of events.
uint64_t JudgeEtcdWatches(const EtcdOps& read, bool incomplete, Findings* findings);

}  // namespace cleave
