// Judges what each watch delivered: in order, once, whole revisions, nothing left out, and progress
// notifications only after the events that they cover. A watch may be late by any time.
#pragma once

#include "checkers/mvcc/mvcc_log.h"

namespace cleave {

/// A watch without an anomaly says that it has delivered all changes of these revisions.
struct MvccCoverage {
  const MvccWatch* watch = nullptr;
  int64_t first = 0, last = 0;
};

/// Each watch costs as much as the changes in the revisions that it passed.
std::vector<MvccCoverage> JudgeMvccWatches(const MvccLog& log);

}  // namespace cleave
