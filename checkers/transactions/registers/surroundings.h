// The transactions around a violation. A whole history violates whatever a part of it violates (see
// Restricted), and a violation of one level is often one of others too. So a look at its
// surroundings saves most passes over a long history.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.h"
#include "checkers/transactions/registers/isolation_order.h"
#include "checkers/transactions/registers/weak_levels.h"

namespace cleave {

class Surroundings {
 public:
  /// They are empty if they would be a large part of the history. O(their size + keys).
  Surroundings(const IsolationHistory& history, std::span<const uint32_t> suspects);

  /// Transactions of the whole history that violate the level. Finding none says nothing.
  std::vector<uint32_t> Core(const IsolationLevel& level, const Budget& budget) const;
  /// The cycle has the numbers of the whole history. If the level holds here, that says nothing.
  /// Throws OverBudget.
  WeakVerdict Check(WeakLevel level, const Budget& budget) const;

 private:
  std::vector<uint32_t> members_;
  IsolationHistory part_;
};

/// The transactions that a cycle and its reasons name.
std::vector<uint32_t> TransactionsOf(const std::vector<WeakStep>& cycle);

/// The same as CheckWeakLevel for causal consistency, whose vector clocks take time for each
/// session. Every timeout begins a new one. So with many sessions, this first looks for a stale
/// read, then for an order that shows prefix consistency, which is stronger, and then at the
/// surroundings of what prevents one. Throws OverBudget.
WeakVerdict CheckCausalLevel(const IsolationHistory& history, bool sessions, const Budget& budget);

}  // namespace cleave
