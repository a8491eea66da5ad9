// The order of each key's versions as far as it follows from Elle's options for registers:
// wfr-keys, sequential-keys and linearizable-keys (Kingsbury & Alvaro, VLDB 2020).
//
// Orders between transactions are the same as Elle's. If a key is sequential or linearizable, the
// versions that one transaction reads and then writes are in order as well, because a process does
// everything in the order of its program.
#pragma once

#include <cstdint>
#include <vector>

#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

/// The version of `key` that `before` wrote precedes the version that `after` wrote. The reason is
/// that `from` read or wrote the first one before `to` read or wrote the second one.
struct AssumedOrder {
  enum class Source : uint8_t { kTransaction, kProcess, kRealTime, kList };
  uint32_t key;
  /// Numbers of transactions in the IsolationHistory. `before` is never IsolationHistory::kInitial.
  /// If `after` is kInitial, the assumption does not hold.
  uint32_t before, after;
  uint32_t from, to;  // the same one for kTransaction
  Source source;
};

/// Returns all orders that `history.assumptions` imply, each pair of versions once. Orders that
/// follow from the returned ones may be missing. O(n log n + n·c) for n micro-operations, with c
/// transactions open at once on one key (after Elle's reduction of real time).
std::vector<AssumedOrder> AssumedOrders(const IsolationHistory& history);

/// The orders of `history.known_order`, which lists show. O(n log n).
std::vector<AssumedOrder> ListedOrders(const IsolationHistory& history);

/// For each key whose assumed orders contradict each other (Elle's cyclic-versions), returns a
/// cycle of them, as short as a bounded search finds. An order that puts something before the first
/// version is a cycle by itself. O(orders · log orders).
std::vector<std::vector<AssumedOrder>> CyclicVersions(const std::vector<AssumedOrder>& orders);

/// How many pairs of consecutive versions have a certain order, because the transaction that wrote
/// one version read the other, or because an assumption says so. The others are ordered by trial.
struct InferenceCoverage {
  uint64_t ordered = 0;
  uint64_t pairs = 0;  // the sum over all keys of the versions that were written, less one
};
/// Counts the pairs in an order that fits what is known and otherwise follows the calls.
/// O(n log n).
InferenceCoverage CoverageOf(const IsolationHistory& history,
                             const std::vector<AssumedOrder>& orders);

}  // namespace cleave
