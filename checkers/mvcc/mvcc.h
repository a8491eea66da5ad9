// Judges a versioned key-value store by the guarantees that etcd documents. See README.md.
#pragma once

#include "checkers/checker.h"

namespace cleave {

/// For the operations of targets/etcd/mvcc.md.
CheckResult CheckMvcc(const History& history, const CheckOptions& options);
/// For the reports of etcd's robustness tests.
CheckResult CheckEtcd(const History& history, const CheckOptions& options);

/// Says which watches of a run delivered nothing, and so were not tested; "" if there are none.
std::string SilentMvccWatches(const History& history);

}  // namespace cleave
