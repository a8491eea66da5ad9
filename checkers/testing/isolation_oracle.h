// An oracle for isolation levels. It tries the axioms of Biswas & Enea ("On the complexity of
// checking transactional consistency", OOPSLA 2019) on every order of the transactions. For
// parallel snapshot isolation it uses the axioms of Cerone, Bernardi & Gotsman ("A framework for
// transactional consistency models with atomic visibility", CONCUR 2015). It can judge histories of
// five or six transactions.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

enum class IsolationAxiom : uint8_t {
  kReadCommitted,
  kReadAtomic,
  kCausal,
  kPrefix,
  kParallelSnapshotIsolation,
  kSnapshotIsolation,
  kSerializable,
};

/// Whether there is an order of commits that satisfies the level and respects sessions, reads, and
/// the known and assumed orders of versions. Without `sessions`, each transaction is a session of
/// its own. O(n! · n^4).
bool OracleIsolation(const IsolationHistory& history, IsolationAxiom level, bool sessions);

/// For each key, the transactions that wrote it, in the order of their versions.
using VersionOrders = std::vector<std::vector<uint32_t>>;
/// Whether `allowed` is true for some orders of versions that respect the known and assumed ones.
/// O(n!^keys).
bool OracleSomeVersions(const IsolationHistory& history,
                        const std::function<bool(const VersionOrders&)>& allowed);
/// Judges parallel snapshot isolation by its cycles (Cerone & Gotsman, JACM 2018): there may be no
/// cycle of wr, ww and session edges, and none of these with one rw.
bool OracleParallelSnapshot(const IsolationHistory& history, bool sessions);

/// An assumption about a key: the version that `before` wrote precedes the one that `after` wrote.
struct AssumedPair {
  uint32_t key, before, after;
};
/// All pairs that history.assumptions imply, found by comparing every two reads or writes of a key.
std::vector<AssumedPair> OracleAssumptions(const IsolationHistory& history);
/// Whether an order of commits respects these pairs. `place` has each transaction's place in the
/// order.
bool InAssumedOrder(const std::vector<AssumedPair>& pairs, const std::vector<uint32_t>& place);

/// The history as text: a line for each transaction, and the known orders of versions.
std::string IsolationText(const IsolationHistory& history);

}  // namespace cleave
