// The certain edges of the graph in which isolation_order.h looks for cycles.
//
// A transaction is one node. Under snapshot isolation and prefix consistency it is two nodes: its
// begin and its commit. Under an unfolded level it is a node for each read, and its commit. Behind
// them come helper nodes: moments in real time, and the end of each key's first chain. With a
// helper, "all of these before all of those" takes a sum of edges instead of a product.
#pragma once

#include <boost/unordered/unordered_flat_map.hpp>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/no_index.h"
#include "checkers/transactions/registers/isolation_order.h"
#include "checkers/transactions/registers/order_graph.h"
#include "checkers/transactions/registers/version_chains.h"

namespace cleave {

class CertainEdges {
 public:
  /// All three must outlive this object.
  CertainEdges(const IsolationHistory& history, const VersionChains& chains,
               const IsolationLevel& level);

  /// Returns all certain edges: those of sessions, real time, assumptions and reads, and those
  /// between versions that replace each other inside chains and behind a key's first chain. To be
  /// called once. O(transactions log transactions + micro-operations + assumed orders).
  std::vector<OrderEdge> Build();
  /// Adds what follows if `writer` replaces version `v`: the transactions that wrote and read `v`
  /// come before `writer`.
  void Replaces(uint32_t v, uint32_t writer, int32_t choice);
  /// Returns the edges that were added since Build or the last Take.
  std::vector<OrderEdge> Take() { return std::exchange(edges_, {}); }
  /// Returns the rw edges that were added since the last call. Only those of
  /// IsolationLevel::Rw::kOnce are kept apart from the other edges.
  std::vector<OrderEdge> TakeRw() { return std::exchange(rw_, {}); }

  uint32_t nodes() const { return helpers_; }
  /// An assumed order that cannot hold, because it puts something before the first version. nullptr
  /// if there is none.
  const AssumedOrder* Impossible() const {
    return impossible_ == kNone ? nullptr : &assumed_[impossible_];
  }
  /// The assumption that an edge may rest on; nullptr if it needs none.
  const AssumedOrder* AssumedOf(const OrderEdge& e) const {
    const auto place = assumed_of_.find(uint64_t{e.from} << 32 | e.to);
    return place == assumed_of_.end() ? nullptr : &assumed_[place->second];
  }

  uint32_t Begin(uint32_t t) const {
    return unfolded_ ? t + h_.transactions[t].reads_begin : t * width_;
  }
  uint32_t Commit(uint32_t t) const {
    return unfolded_ ? t + h_.transactions[t].reads_end : t * width_ + width_ - 1;
  }
  /// The key whose first chain ends at a helper; kNone for other nodes.
  uint32_t FirstChainOf(uint32_t node) const {
    return node < first_end_ ? kNone : keys_of_ends_[node - first_end_];
  }
  /// The transaction of a node; kNone for a helper.
  uint32_t TransactionOf(uint32_t node) const;

 private:
  /// If `writer` replaces a version, the commit of that version comes before this node. Under
  /// snapshot isolation it is the begin of `writer`, because two transactions that write one key do
  /// not overlap.
  uint32_t ReplacedAt(uint32_t writer, uint32_t key) const {
    if (unfolded_) return Begin(writer) + h_.ReadsBeforeWrite(writer, key);
    return level_.kind == IsolationLevel::Kind::kPrefix ? Commit(writer) : Begin(writer);
  }
  void Add(uint32_t from, uint32_t to, int32_t choice = 0) { edges_.push_back({from, to, choice}); }
  void AddRw(uint32_t reader, uint32_t version, uint32_t to, int32_t choice = 0);
  void Follows(uint32_t before, uint32_t after) {
    if (before != IsolationHistory::kInitial && before != after) Add(Commit(before), Begin(after));
  }
  void Reads(uint32_t t);
  void Sessions();
  void RealTime();
  void Assume();
  void FirstChain(uint32_t k);

  const IsolationHistory& h_;
  const VersionChains& chains_;
  const IsolationLevel& level_;
  const bool unfolded_;
  uint32_t transactions_, width_, helpers_, first_end_ = UINT32_MAX;
  std::vector<uint32_t> keys_of_ends_;
  std::vector<AssumedOrder> assumed_;
  boost::unordered_flat_map<uint64_t, uint32_t> assumed_of_;  // (node, node) → into assumed_
  uint32_t impossible_ = kNone;                               // into assumed_
  std::vector<OrderEdge> edges_, rw_;
};

}  // namespace cleave
