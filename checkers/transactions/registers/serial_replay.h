// Looks for a serial order that follows real time, by running the transactions one after another.
// Such an order shows every level at once, and most stores allow one. The search is depth-first
// among the transactions that are open at a moment, so it takes about linear time while those are
// few. If it gets stuck, it says where, and isolation_order.h decides.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "checkers/budget.h"
#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

struct SerialReplay {
  std::optional<std::vector<uint32_t>> order;  // of all transactions but the initial one
  std::vector<uint32_t> suspects;              // without an order: what was in the way
};

/// The order explains every read, and keeps the known orders of versions. It keeps real time and
/// the order of sessions as asked. Without `real_time`, a few stale readers may come early. Ignores
/// IsolationHistory::assumptions. Throws OverBudget.
SerialReplay ReplaySerially(const IsolationHistory& history, bool sessions, bool real_time,
                            const Budget& budget);

}  // namespace cleave
