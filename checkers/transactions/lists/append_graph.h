// The dependencies between list-append transactions.
#pragma once

#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/lists/append_order.h"
#include "checkers/transactions/transaction_graph.h"

namespace cleave {

struct AppendGraph {
  TransactionGraph graph;
  /// By node: the transaction. The last nodes are no transactions: each of them stands for the end
  /// of one key's list.
  std::vector<uint32_t> transactions;
  /// Edges between consecutive transactions of each process, among those that happened. A
  /// transaction of unknown outcome is the last one of its process: whatever goes on under that
  /// process number is another client.
  std::vector<Edge> process;
  /// By key: the nodes with appends that no read shows, so that their order is not known. Keys with
  /// fewer than two such nodes are left out.
  std::vector<std::vector<uint32_t>> unordered;
};

/// Builds the edges among `nodes`, which are some nodes of `order`. These edges and real time have
/// a cycle exactly if no order of these transactions explains what was read. Throws OverBudget.
/// O(transactions + micro-operations of `nodes` + elements of their keys' longest lists).
AppendGraph BuildAppendGraph(const AppendHistory& appends, const AppendOrder& order,
                             const std::vector<uint32_t>& nodes);

}  // namespace cleave
