// An oracle for cycles between transactions: it tries every closed walk of a small graph.
#pragma once

#include "checkers/transactions/cycle_search.h"
#include "checkers/transactions/lists/append_history.h"

namespace cleave {

/// Returns the classes of all closed walks (by their names for items) and all classes that they
/// imply. Adds the real-time order between the nodes. There may be about thirty nodes at most.
NameSet OracleCycles(const std::vector<TransactionTimes>& nodes, std::vector<Edge> edges);

/// The class of one closed walk.
std::string OracleCycleName(const std::vector<Edge>& walk);

/// Returns the models that hold for at least one order of the appends that nobody saw. It judges by
/// cycles and by the `observed` anomalies only. No key may be ambiguous. Exponential in the unseen
/// appends.
NameSet OracleModels(const AppendHistory& appends, const NameSet& observed);

}  // namespace cleave
