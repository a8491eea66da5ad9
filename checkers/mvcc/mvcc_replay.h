// Applies the changes of the log in the order of their revisions, and compares every answer with
// the keys at its revision. An answer costs as much as the keys that exist in its range.
#pragma once

#include "checkers/mvcc/mvcc_watches.h"

namespace cleave {

void ReplayMvcc(const std::vector<MvccCoverage>& watched, MvccLog* log);

}  // namespace cleave
