// Looks for an order of a cell's transactions that explains all facts. The levels differ only in
// where a statement reads: at its transaction's commit, at its start, or at a moment of its own.
// Adya, "Weak consistency", 1999, chapters 3 and 4.
#pragma once

#include <string>
#include <vector>

#include "checkers/budget.h"
#include "checkers/predicates/cell.h"

namespace cleave::predicates {

/// Each implies those before it.
enum class Strength : uint8_t { kUncommitted, kCommitted, kStatement, kSnapshot, kSerial };
enum class Timing : uint8_t { kAny, kSession, kReal };

struct Level {
  Strength strength;
  Timing timing = Timing::kAny;
  bool promises = true;  // whether the vendors' promises count, beside Adya's definition
};

/// An edge of a cycle: `from` must come before `to`.
struct Dependency {
  enum Type : uint8_t { kWw, kWr, kRw, kProcess, kRealtime, kInternal };
  Type type;
  int from, to;
  const Fact* fact = nullptr;
  Run run = {};
};

struct Refutation {
  Level level;                     // the weakest that fails, of those that the asked one implies
  std::vector<const Fact*> facts;  // no order explains them; each is needed
  /// If a fact has several runs, each choice closes a cycle, and this is that of the likeliest.
  /// Empty if a fact has no run at all.
  std::vector<Dependency> cycle;
  const Fact* promise = nullptr;  // one of `facts` that Adya's definition of the level leaves out
};

/// Exact. It searches only among facts with several runs that propagation leaves open. Throws
/// OverBudget, and std::invalid_argument if the cell is too large.
bool Holds(const Cell& cell, Level level, const Budget& budget);
/// Only for a level that does not hold.
Refutation Refute(const Cell& cell, Level level, const Budget& budget);

}  // namespace cleave::predicates
