// Decides whether list-append transactions can be put in one order, and finds those that prevent
// it. No edge is stored: dependencies lead from each version to the next one and to its readers.
#pragma once

#include <vector>

#include "checkers/transactions/lists/append_history.h"
#include "checkers/transactions/registers/order_graph.h"

namespace cleave {

/// Nodes are the transactions. Behind them comes one more node for each key with appends that no
/// read shows: the readers of the whole list come before that node, and those appends after it.
class AppendOrder {
 public:
  /// The observations of `appends` must have been checked, and it must outlive this object. Throws
  /// OverBudget. O(micro-operations + events).
  explicit AppendOrder(const AppendHistory& appends);

  /// The nodes that cannot be put in order, because dependencies and real time together have a
  /// cycle: the nodes on cycles and those that follow them. Ascending.
  const std::vector<uint32_t>& stuck() const { return stuck_; }
  /// Those of the stuck nodes that lie on cycles, ascending.
  /// O(the part of the order that cycles span).
  std::vector<uint32_t> OnCycles() const;

  bool IsTransaction(uint32_t node) const { return node < a_.transactions.size(); }
  /// The key of a node that is not a transaction.
  uint32_t KeyOf(uint32_t node) const { return ends_[node - a_.transactions.size()].key; }
  /// Of such a node: whether the whole list was read, but by none of those that made the unseen
  /// appends.
  bool IsRead(uint32_t node) const;

  /// The most memory that an AppendOrder takes, in bytes.
  static uint64_t Memory(const AppendHistory& appends);

 private:
  struct Unseen {
    uint32_t transaction = UINT32_MAX, mop = UINT32_MAX;
  };
  /// The appends to one key that no read shows. Up to two of their transactions come before the
  /// others: one that also read the whole list, and the one that made its last element.
  struct End {
    uint32_t key;
    uint32_t begin, end;  // into unseen_
    Unseen reader, writer;
    bool Leads(uint32_t t) const { return t == reader.transaction || t == writer.transaction; }
    bool Leads(Unseen u) const { return u.mop == reader.mop || u.mop == writer.mop; }
  };

  /// An event: a transaction was called, or it returned.
  struct Moment {
    uint32_t ret : 1;
    uint32_t transaction : 31;  // kNoTransaction: something else
  };
  static constexpr uint32_t kNoTransaction = INT32_MAX;

  class Sorting;

  void FindReaders();
  void FindEnds();
  void AddEnd(uint32_t key, size_t begin);
  void CountEdges(const End& end);
  void Sort();
  std::span<const Unseen> UnseenOf(const End& end) const {
    return std::span(unseen_).subspan(end.begin, end.end - end.begin);
  }
  BigVector<Moment> Moments() const;
  /// Whether a dependency of `to` on `from` still counts: they differ, and `from` is not done yet.
  bool Precedes(uint32_t from, uint32_t to) const {
    return from != UINT32_MAX && from != to && !done_[from];
  }
  /// Calls `visit` with each node that depends on `node`, once for each dependency.
  template <class Visit>
  void ForEachOut(uint32_t node, const Visit& visit) const;
  template <class Visit>
  void ForEachOutOfEnd(const End& end, const Visit& visit) const;
  template <class Visit>
  void VisitNext(uint32_t t, uint32_t version, const Visit& visit) const;
  size_t nodes() const { return a_.transactions.size() + ends_.size(); }
  std::span<const uint32_t> ReadersOf(uint32_t version) const {
    return std::span(readers_).subspan(readers_begin_[version],
                                       readers_begin_[version + 1] - readers_begin_[version]);
  }

  const AppendHistory& a_;
  const std::vector<bool> done_;  // by transaction: whether Replay has put it in order
  size_t left_ = 0;               // all other transactions; if 0, nothing below is set
  /// By version: the transaction that made it. Behind the last version of a key: the key's node.
  BigVector<uint32_t> writer_;
  BigVector<uint32_t> readers_begin_, readers_;  // transactions, by version
  BigVector<uint32_t> indegree_;                 // by node, until they are sorted
  std::vector<Unseen> unseen_;                   // one for each transaction and key
  std::vector<End> ends_;
  std::vector<uint32_t> end_of_key_;
  std::vector<uint32_t> stuck_, circular_;  // circular_: all nodes on cycles, and some more
};

}  // namespace cleave
