// The order of each key's chains of versions, as far as a SAT solver has chosen it. The solver's
// variables are the pairs of chains that occurred in cycles. All other pairs follow a guess.
#pragma once

#include <algorithm>
#include <boost/unordered/unordered_flat_map.hpp>
#include <cadical.hpp>
#include <cstdint>
#include <optional>
#include <span>
#include <utility>
#include <vector>

#include "checkers/budget.h"
#include "checkers/transactions/registers/isolation_history.h"
#include "checkers/transactions/registers/version_chains.h"

namespace cleave {

class VersionChoices {
 public:
  /// `chains` must outlive this object.
  VersionChoices(const IsolationHistory& history, const VersionChains& chains);

  /// Orders each key's chains. `moments` says by chain when it comes.
  void Guess(std::span<const uint64_t> moments);

  /// By key: its chains in order, without the first chain, which precedes all others.
  const std::vector<std::vector<uint32_t>>& orders() const { return orders_; }
  /// The chain in front of one that is not the first of its order.
  uint32_t Before(uint32_t chain) const {
    return orders_[chains_.chains()[chain].key][place_[chain] - 1];
  }

  /// The literal that says that chain `a` comes before chain `b`. A pair that is new gets a number.
  int32_t Literal(uint32_t a, uint32_t b);
  /// Adds the clause that these literals are not all true, and returns its number.
  size_t Forbid(std::span<const int32_t> literals);
  /// Changes the orders so that they satisfy all clauses. Returns false if no orders do. Throws
  /// OverBudget.
  bool Choose(const Budget& budget);

  /// An estimate of the bytes of the clauses and variables, here and in the solver.
  uint64_t MemoryUse() const { return 32 * literals_.size() + 256 * pairs_.size(); }

  struct Conflict {
    std::vector<bool> clauses;     // by number: whether it takes part
    std::vector<uint32_t> chains;  // those that occur in these clauses
  };
  /// After Choose has failed: clauses that contradict each other. It leaves out those that share no
  /// variable with them, which in a long history are nearly all.
  Conflict Conflicting(const Budget& budget) const;

 private:
  void FollowKey(uint32_t k, std::vector<std::vector<int32_t>>* circles);
  std::span<const int32_t> Clause(size_t number) const {
    return std::span(literals_).subspan(begin_[number], begin_[number + 1] - begin_[number]);
  }

  const VersionChains& chains_;
  std::vector<std::vector<uint32_t>> orders_;  // by key: chains, without the first
  std::vector<uint32_t> place_;                // by chain: where it is in its order
  boost::unordered_flat_map<uint64_t, int32_t> numbers_;
  std::vector<std::pair<uint32_t, uint32_t>> pairs_;  // by number - 1
  std::vector<std::vector<int32_t>> variables_of_;    // by key: those that occur in clauses
  std::vector<int32_t> chosen_;    // by number - 1: the literal that is true; 0: in no clause
  std::vector<int32_t> literals_;  // of all clauses
  std::vector<size_t> begin_{0};   // by clause
  size_t satisfied_ = 0;           // so many clauses are known not to contradict each other
  /// Making a solver takes longer than most small searches, which need none.
  std::optional<CaDiCaL::Solver> solver_;
};

}  // namespace cleave
