// What a small history shows before any order is tried; a part of level_oracle.h.
#pragma once

#include <array>
#include <vector>

#include "checkers/checker.h"
#include "checkers/testing/level_history.h"

namespace cleave {

/// A relation between up to eight transactions, as a matrix of bits.
struct LevelRelation {
  uint64_t bits = 0;

  void Add(int from, int to) { bits |= uint64_t{1} << (8 * from + to); }
  bool Has(int from, int to) const { return (bits >> (8 * from + to) & 1) != 0; }
  bool Within(LevelRelation other) const { return (bits & ~other.bits) == 0; }
  LevelRelation operator|(LevelRelation other) const { return {bits | other.bits}; }
  /// A step of this relation, and then one of `next`.
  LevelRelation Then(LevelRelation next) const {
    uint64_t all = 0;
    for (int via = 0; via < 8; ++via)
      all |= (bits >> via & 0x0101010101010101) * (next.bits >> (8 * via) & 0xff);
    return {all};
  }
  LevelRelation Closure() const {
    LevelRelation all = *this;
    for (int i = 0; i < 3; ++i) all = all | all.Then(all);
    return all;
  }
  bool Irreflexive() const { return (bits & 0x8040201008040201) == 0; }
  bool Acyclic() const { return Closure().Irreflexive(); }
};

/// Stands for the writer of the initial versions. Other transactions have their place in the
/// history.
inline constexpr int kLevelInitial = kLevelTransactions;

struct LevelFacts {
  /// A write, or a read of another committed transaction's version.
  struct Access {
    int transaction, key, writer;
    bool write() const { return transaction == writer; }
  };
  std::vector<int> committed;
  std::vector<Access> accesses;  // by transaction, in the order of its program
  std::array<std::vector<int>, kLevelKeys> writers;
  LevelRelation wr, session, real_time;
  std::array<LevelRelation, kLevelKeys> versions;  // the order that lists show or options assume
  /// Whether some read returned: a value that nobody wrote; an aborted, an intermediate or a future
  /// write; the appends of a transaction out of order; something else than its transaction had
  /// written; or than it had read or written.
  bool unwritten = false, aborted = false, intermediate = false, future = false, disordered = false,
       missed_own = false, internal = false;
};

/// Of `options`, only the assumptions about keys count.
LevelFacts FactsOf(const LevelHistory& history, bool lists, const CheckOptions& options);

}  // namespace cleave
