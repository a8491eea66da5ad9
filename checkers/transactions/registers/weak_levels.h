// Decides read committed, read atomic and causal consistency if the order of versions is unknown,
// or known only in part. Exact: a level holds if and only if there is an order of commits that
// respects all edges which the level forces (Biswas & Enea, OOPSLA 2019). The edges are found as in
// AWDIT (Møldrup & Pavlogiannis, PLDI 2025).
//
// A transaction t3 that reads key x from t1 forces t2 before t1, for each other t2 that wrote x and
// that t3 saw. The levels differ in which transactions a transaction sees:
//
//   read committed  those it read from earlier in its program
//   read atomic     those before it in its session, and those it reads from
//   causal          those that happen before it, by sessions and reads
//
// These are the levels with sessions. Without sessions, each transaction is a session of its own.
#pragma once

#include <vector>

#include "checkers/transactions/registers/commit_order.h"

namespace cleave {

struct WeakLevel {
  /// Each of the first three levels holds if a later one of them does. kNoG1c is weaker than all:
  /// it is Adya's read committed, which forces no edges.
  enum class Kind : uint8_t { kReadCommitted, kReadAtomic, kCausal, kNoG1c };
  Kind kind = Kind::kReadCommitted;
  bool sessions = true;  // a session's transactions commit in their order, and see those before
};

/// An edge of a cycle, and why it is there.
struct WeakStep {
  CommitEdge edge;
  /// For kForced: how edge.reader saw edge.from. One kRead edge (read committed), or one kRead or
  /// kSession edge (read atomic), or a path of them (causal).
  std::vector<CommitEdge> seen_by;
};

struct WeakVerdict {
  bool holds = true;
  /// If the level does not hold: each transaction must commit before the next, and the last before
  /// the first. The cycle is as short as a bounded search finds. If one transaction reads two
  /// versions of one key (a fractured read), this is a cycle of two forced edges under read atomic.
  std::vector<WeakStep> cycle;
};

/// Let n be the number of micro-operations, and k that of sessions, plus transactions of unknown
/// outcome that their process survived. Read committed and read atomic take O(n^1.5). Causal takes
/// O(n·k), at worst times log n for the search for older writes, and a clock of k words for each
/// transaction that is still to be read. Without sessions, k is the number of chains of writers
/// that read from each other, up to n. Throws OverBudget. `far_ahead`: see CommitOrder; only
/// tests have a reason to choose it.
WeakVerdict CheckWeakLevel(const IsolationHistory& history, WeakLevel level, const Budget& budget,
                           uint32_t far_ahead = CommitOrder::kFarAhead);

/// Looks for a violation of causal consistency that one stale read proves, in about linear time.
/// If the verdict says that the level holds, that says nothing. Throws OverBudget.
WeakVerdict FindCausallyStaleRead(const IsolationHistory& history, bool sessions,
                                  const Budget& budget);

}  // namespace cleave
