// An exact depth-first search for a linearization of get, put and append, led by the gets. It picks
// the next get, and tries only the writes that spell its string.
//
// The other writes are hidden, and their order is never searched. A put with the appends and gets
// that build on it is a block. A hidden write can go right before a block if it was called before
// the block's first return (the zones of Gibbons & Korach, "Testing shared memories", 1997).
//
// If every string has one split, a valid history takes O(bytes · concurrency · log n). With
// repeated values the problem is NP-complete. Failures are remembered as 128-bit hashes.
#pragma once

#include <boost/unordered/unordered_flat_set.hpp>

#include "checkers/object/search.h"
#include "checkers/strings/string_key.h"

namespace cleave {

class StringSearch {
 public:
  /// The key must outlive the search.
  explicit StringSearch(const StringKey& key);

  /// Returns kStopped after `bounds.steps` dead ends without progress. A later call goes on.
  SearchResult::Decision Run(const SearchBounds& bounds);

  /// After kLinearizable: the `source` of the operations, in a possible order.
  std::vector<uint32_t> Order() const;
  /// The operation whose return no order got past.
  const StringOp& stuck() const { return ops_[stuck_]; }
  size_t configurations() const { return failed_.size(); }

 private:
  /// Disjoint lists of operations. Removals are undone in reverse order (Knuth's dancing links).
  class Lists {
   public:
    Lists(size_t operations, size_t lists);
    void Add(uint32_t list, uint32_t op);
    void Remove(uint32_t op);
    void Restore(uint32_t op);
    uint32_t First(uint32_t list = 0) const { return Next(heads_ + list); }
    uint32_t Next(uint32_t op) const { return next_[op] < heads_ ? next_[op] : kNone; }

   private:
    uint32_t heads_;
    std::vector<uint32_t> next_, previous_;
  };
  using Hash = std::pair<uint64_t, uint64_t>;
  struct State {
    uint32_t get = kNone;  // the key holds the string of this get, up to `place`
    size_t place = 0;
    Position first_return = 0;  // of the current block
    int32_t open_chains = 0;
    Hash done = {};
  };
  struct Move {
    uint32_t op, get;
  };
  struct Choice {
    State state;
    size_t trail, moves;  // the sizes of trail_ and moves_ when it came up
  };
  struct Step {
    uint32_t op;
    bool hidden;  // it belongs before the put of the current block
  };

  uint32_t WritesOf(uint32_t piece, bool crashed) const { return 1 + 2 * piece + crashed; }
  Position FirstReturn(const Lists& lists) const;
  Hash Configuration() const;
  void AddMoves();
  bool CanBeWrittenAnew(const StringOp& get);
  void AddWrites(uint32_t get, size_t place);
  bool Dominates(const StringOp& a, const StringOp& b) const;
  bool Do(Move move);
  void Take(Step step);
  void GoBack(const Choice& choice);

  const StringKey& key_;
  const std::vector<StringOp>& ops_;
  const ShownWrites facts_;
  // These lists hold the operations that are not done.
  Lists completed_;  // by return
  Lists visible_;    // the gets and the shown writes, by return
  Lists alike_;      // the gets, and WritesOf each piece, by call
  std::vector<bool> done_;
  State state_;
  std::vector<Step> trail_;
  std::vector<Move> moves_;  // the untried moves of all choices; the next one is last
  std::vector<Choice> choices_;
  std::vector<uint32_t> gets_, writes_;  // scratch space
  std::vector<StringKey::Part> parts_;   // scratch space
  boost::unordered_flat_set<Hash> failed_;
  uint32_t stuck_ = 0;
  uint64_t dead_ends_ = 0;  // since stuck_ last changed
};

}  // namespace cleave
