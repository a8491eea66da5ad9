// The order in which transactions commit, as far as sessions, reads and the demands of an isolation
// level force it. Biswas & Enea, "On the complexity of checking transactional consistency", OOPSLA
// 2019.
#pragma once

#include <cstdint>
#include <span>
#include <vector>

#include "checkers/budget.h"
#include "checkers/no_index.h"
#include "checkers/transactions/registers/isolation_history.h"

namespace cleave {

enum class CommitReason : uint8_t {
  kInitial,   // `from` is IsolationHistory::kInitial
  kSession,   // both are of one session
  kRead,      // `to` read `key` from `from`
  kVersions,  // the known or assumed order of the versions of `key`
  kForced,    // `reader` read `key` from `to`, and saw `from`, which wrote `key` as well
};

/// `from` precedes `to` in every commit order. Transactions are numbers of the IsolationHistory.
struct CommitEdge {
  uint32_t from, to;
  CommitReason reason;
  uint32_t key = kNone;     // kRead, kVersions, kForced
  uint32_t reader = kNone;  // kForced
};

/// An order of the transactions that is repaired if new edges contradict it. It begins as the order
/// of the calls. Real histories come close to that order, so repairs are small.
class CommitOrder {
 public:
  /// At first ArrangeWith leaves out edges that lead further ahead than this many transactions.
  static constexpr uint32_t kFarAhead = 1024;

  /// `history` must outlive the order. Adds the edges of reads, of known or assumed
  /// orders of versions and, if `sessions` is set, of sessions. O(size).
  CommitOrder(const IsolationHistory& history, bool sessions, const Budget& budget,
              uint32_t far_ahead = kFarAhead);

  /// `from` commits before `to`: both wrote `key`, and `reader` saw `from` but read from `to`.
  void Force(uint32_t from, uint32_t to, uint32_t key, uint32_t reader) {
    if (to == IsolationHistory::kInitial && before_initial_ == kNone) {
      before_initial_ = static_cast<uint32_t>(forced_.size());
    }
    if (to > from && to - from > far_)
      left_out_ = true;
    else
      forced_.push_back({from, to, key, reader});
  }

  /// Finds an order that respects all edges; returns false if there is none. Throws OverBudget.
  /// O(transactions + edges), with sequential access except where the order must be repaired.
  bool Arrange();

  /// Does the same with the edges that `force` adds by calls of Force. An order without them must
  /// have been found before. Edges that lead far ahead are left out at first, because a small
  /// repair cannot violate them. If a large repair is needed, `force` is called again.
  template <class ForceAll>
  bool ArrangeWith(ForceAll force) {
    far_ = FarAhead();
    const size_t before = forced_.size();
    force();
    if (!FindRepairs()) return false;
    if (left_out_ && longest_ > far_ahead_) {
      forced_.resize(before);
      far_ = kNone;
      force();
      if (!FindRepairs()) return false;
    }
    return longest_ == 0 || Repair();
  }

  /// Transactions in the order of the last Arrange that returned true.
  std::span<const uint32_t> order() const { return order_; }
  /// The transaction before this one in its session. kInitial if there is none, or if sessions were
  /// not asked for.
  uint32_t SessionPredecessor(uint32_t t) const { return before_in_session_[t]; }

  /// After Arrange returned false: the shortest cycle that a bounded search finds. Consecutive
  /// steps of one session are joined into one.
  std::vector<CommitEdge> ShortestCycle() const;

  /// The shortest path of kSession and kRead edges; empty if there is none.
  std::vector<CommitEdge> HappensBefore(uint32_t from, uint32_t to) const;

 private:
  struct Forced {
    uint32_t from, to, key, reader;  // reader kNone: the order of versions
  };
  static CommitReason ReasonOf(const Forced& e) {
    return e.reader == kNone ? CommitReason::kVersions : CommitReason::kForced;
  }
  struct Link {
    uint32_t from, to;  // positions inside the windows
  };
  void ForceKnownOrders();
  uint32_t FarAhead() const;
  bool FindRepairs();
  void FindWindows();
  template <class Visit>
  void InsideWindows(Visit visit) const;
  bool Repair();

  const IsolationHistory& history_;
  const Budget budget_;
  const uint32_t far_ahead_;
  std::vector<uint32_t> before_in_session_;
  std::vector<Forced> forced_;
  std::vector<uint32_t> order_, position_;  // inverse to each other
  std::vector<uint32_t> window_;            // by position: where its window ends; kNone: in none
  std::vector<uint32_t> stuck_;             // transactions on or between cycles
  uint32_t longest_ = 0;                    // length of the longest window; 0: there is none
  uint32_t far_ = kNone;                    // edges that lead further ahead are left out
  bool left_out_ = false;
  uint32_t before_initial_ = kNone;  // a forced edge into the initial transaction
};

}  // namespace cleave
