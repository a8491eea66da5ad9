// Describes cycles between list-append transactions, and cites the operations that prove them.
#pragma once

#include <vector>

#include "checkers/checker.h"
#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/transaction_graph.h"

namespace cleave {

/// Describes each edge in a sentence, and names the shape of the cycle if it has a name. The cited
/// operations are impossible by themselves. Besides those of the cycle they include the reads that
/// prove an order of appends, or that a transaction of unknown outcome happened.
Anomaly ExplainCycle(const AppendHistory& appends, const std::string& name,
                     const std::vector<Edge>& cycle);

}  // namespace cleave
