// Finds the short proof that a list-append transaction was applied only in part.
#pragma once

#include <vector>

#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/transaction_graph.h"

namespace cleave {

/// A cycle of the class G-single-realtime among one transaction and two reads: the first read has
/// one of its appends, and the later read lacks another one, which no read ever shows. Empty if
/// there is none. CycleSearch does not look for it beside a cycle that needs no real time, however
/// long that one is. The observations must have been checked. Throws OverBudget.
std::vector<Edge> FindHalfApplied(const AppendHistory& appends);

}  // namespace cleave
