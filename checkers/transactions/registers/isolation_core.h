// Finds the fewest transactions that violate a level by themselves, and how they are related.
#pragma once

#include <optional>
#include <vector>

#include "checkers/transactions/registers/assumed_orders.h"
#include "checkers/transactions/registers/isolation_order.h"

namespace cleave {

/// The history of only `some` of the transactions. Reads of what the others wrote are left out, and
/// what is known of the order of versions stays. So the whole history violates whatever this part
/// violates. `some` must be ascending; transaction i of the result, from 1, is `some[i - 1]`.
IsolationHistory Restricted(const IsolationHistory& history, const std::vector<uint32_t>& some);

/// Leaves out transactions of `core` as long as the rest violates the level, until none can be left
/// out or the time is over. If `core` itself cannot be shown to violate the level in time, it
/// stays whole.
std::vector<uint32_t> SmallerCore(const IsolationHistory& history, const IsolationLevel& level,
                                  std::vector<uint32_t> core, const Budget& budget);

/// Why one transaction precedes another under every order of versions.
struct IsolationRelation {
  enum class Type : uint8_t { kWw, kWr, kRw, kProcess, kRealTime };
  uint32_t from, to;
  Type type;
  uint32_t key = UINT32_MAX;  // of kWw, kWr, kRw
  /// Of kWw and kRw: the assumption that the relation rests on, if it needs one.
  std::optional<AssumedOrder> assumed = std::nullopt;
  uint32_t read_from = UINT32_MAX;  // of kRw: the writer of the version that was read
};

/// All relations that the level asks for, of a small history. O(transactions² · micro-operations).
std::vector<IsolationRelation> CertainRelations(const IsolationHistory& history,
                                                const IsolationLevel& level);

/// A shortest cycle of relations that the level forbids; empty if there is none. Snapshot isolation
/// forbids cycles without two kRw in a row. Prefix consistency forbids those in which no kRw
/// follows a kRw or a kWw. Parallel snapshot isolation forbids those with at most one kRw.
std::vector<IsolationRelation> ShortestCircle(const std::vector<IsolationRelation>& relations,
                                              const IsolationLevel& level, uint32_t transactions);

}  // namespace cleave
