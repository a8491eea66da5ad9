// The commit orders that causal consistency forces: t2 commits before t1 if t3 reads a key from t1
// that t2 wrote as well, and t2 happens before t3. See weak_levels.h.
#pragma once

#include "checkers/transactions/registers/commit_order.h"

namespace cleave {

/// Adds the forced edges to `order`, which must have been arranged: its order is the one in which
/// the causes of each transaction are computed. `sessions` must be as `order` was made. An edge
/// from t2 is left out if t2 happens before t1 anyway. Of each session only the latest t2 gets an
/// edge. Complexity: see CheckWeakLevel. Throws OverBudget.
void ForceCausalEdges(const IsolationHistory& history, bool sessions, const Budget& budget,
                      CommitOrder* order);

/// Adds only forced edges that lead backwards in `order`, and not all of them. It walks from each
/// reader back to the writers that it has missed, so its time does not depend on the number of
/// sessions. It stops after a number of steps that is linear in the history. Throws OverBudget.
void ForceEdgesOfStaleReads(const IsolationHistory& history, const Budget& budget,
                            CommitOrder* order);

}  // namespace cleave
