// Which features an anomaly needs. A feature is named only if the proof rests on something that the
// feature alone does: an `ignore` that inserted its row is an insert like any other. Of the usual
// features, only `merge` is ever named.
#pragma once

#include <vector>

#include "checkers/predicates/order.h"

namespace cleave::predicates {

/// For a write that changed the wrong version, or none.
Features SuspectsOf(const Statement& write);
/// For a select of transaction t that returned version `read` of a life. `own` is the version that
/// t had written, or 0 if the select returned two versions.
Features SuspectsOfOldVersion(const Cell& cell, const Life& life, int t, int read, int own);
/// For a statement that missed the version `own`, which its transaction had written.
Features SuspectsOfOwnRow(const Cell& cell, const Life& life, int own);
/// For a committed write that is gone. The fault may lie with a write that replaced it.
Features SuspectsOfLoss(const Cell& cell, int t, int statement);
/// `witnesses` are the transactions that the evidence shows.
Features SuspectsOf(const Cell& cell, const Refutation& refutation,
                    const std::vector<int>& witnesses);

}  // namespace cleave::predicates
