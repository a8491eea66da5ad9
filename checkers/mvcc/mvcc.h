// Judges a versioned key-value store by the guarantees that etcd documents. See README.md.
#pragma once

#include "checkers/findings.h"
#include "checkers/mvcc/mvcc_history.h"

namespace cleave {

CheckResult CheckMvcc(const History& history, const CheckOptions& options);

/// The same for requests and watches that were read from another format.
Shown JudgeMvcc(const MvccHistory& history, Findings* findings);

}  // namespace cleave
