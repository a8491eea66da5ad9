// The versions of all keys, sorted by the demands that every session shares. Each timeout begins a
// new session, so a session must not cost a pass over all of those demands.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <vector>

#include "checkers/budget.h"
#include "checkers/transactions/registers/assumed_orders.h"

namespace cleave {

class SortedVersions {
 public:
  /// `all` are the demands on all sessions, and include `shared`. O(n log n).
  SortedVersions(std::vector<AssumedOrder> shared, const std::vector<AssumedOrder>& all);

  /// Whether a session's own demands form a cycle with the shared ones; always true if those have
  /// one by themselves. A cycle lies among the versions that its backward steps span, so only those
  /// are visited. Throws OverBudget.
  bool Contradict(std::vector<AssumedOrder> own, const Budget& budget) const;

 private:
  uint32_t Place(uint32_t key, uint32_t writer) const;

  boost::unordered_flat_map<uint64_t, uint32_t> places_;  // by key and writer; empty after a cycle
  std::vector<AssumedOrder> shared_;                      // by the place of `before`
};

}  // namespace cleave
