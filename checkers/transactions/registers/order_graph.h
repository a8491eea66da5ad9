// A directed graph in which cycles are looked for again and again while some of its edges change.
// Certain edges are set once, chosen edges anew each time.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

namespace cleave {

struct OrderEdge {
  uint32_t from = 0, to = 0;
  /// 0 for a certain edge. Otherwise the number of the choice that the edge stands for, negative if
  /// the choice was decided the other way.
  int32_t choice = 0;
};

class OrderGraph {
 public:
  explicit OrderGraph(uint32_t nodes) : nodes_(nodes) {}

  /// An edge from a node to itself would be a cycle and must not be given. O(V + E).
  void SetCertain(std::vector<OrderEdge> edges) { certain_ = Rows(std::move(edges), nodes_); }
  void SetChosen(std::vector<OrderEdge> edges) { chosen_ = Rows(std::move(edges), nodes_); }

  uint32_t nodes() const { return nodes_; }
  /// All nodes in an order that respects every edge. If several nodes can come next, the one with
  /// the lowest `priority` does. If there is a cycle, nodes are missing. O(V log V + E).
  std::vector<uint32_t> Sorted(std::span<const uint32_t> priority) const;
  /// By node: the number of its strongly connected component. An edge inside one is on a cycle.
  /// O(V + E).
  std::vector<uint32_t> Components() const;
  /// A cycle through `edge` that rests on the fewest choices. `edge` must lie inside one component.
  /// O(edges of the component). Not thread-safe.
  std::vector<OrderEdge> CycleThrough(const OrderEdge& edge,
                                      std::span<const uint32_t> components) const;
  /// The same through an edge from outside the graph, if all edges lead forwards by `place`. Empty
  /// if there is none, or if it would take more than `*steps`, from which it subtracts its own.
  std::vector<OrderEdge> CycleBefore(const OrderEdge& edge, std::span<const uint32_t> place,
                                     uint64_t* steps) const;
  /// A short cycle of certain edges, where only the nodes below `counted` add to the length. There
  /// must be a cycle. O(V + E). Not thread-safe.
  std::vector<OrderEdge> ShortCycle(uint32_t counted) const;
  /// Changes an order of all nodes that respects the certain edges, so that it also respects every
  /// chosen edge that is on no cycle. Returns false if there are cycles, and gives `found` some
  /// from each place that has any, with few choices. A cycle lies among the nodes that its backward
  /// edges span, so only those are visited. O(V + E) at worst. Not thread-safe.
  bool Mend(std::vector<uint32_t>* order,
            const std::function<void(const std::vector<OrderEdge>&)>& found) const;

  template <class Visit>
  void ForEachOut(uint32_t node, const Visit& visit) const {
    for (const OrderEdge& e : certain_.Of(node)) visit(e);
    for (const OrderEdge& e : chosen_.Of(node)) visit(e);
  }
  std::span<const OrderEdge> chosen() const { return chosen_.edges; }
  std::span<const OrderEdge> certain() const { return certain_.edges; }

 private:
  struct Rows {
    Rows() = default;
    Rows(std::vector<OrderEdge> edges, uint32_t nodes);
    std::span<const OrderEdge> Of(uint32_t node) const {
      if (begin.empty()) return {};
      return std::span(edges).subspan(begin[node], begin[node + 1] - begin[node]);
    }
    std::vector<OrderEdge> edges;  // by source
    std::vector<uint32_t> begin;
  };

  class Mender;

  /// The cheapest cycle through `edge` among the nodes that are `inside`, where an edge costs 0 or
  /// 1. Empty if there is none, or if `*steps` ran out.
  template <class Inside, class Costs>
  std::vector<OrderEdge> Cheapest(const OrderEdge& edge, const Inside& inside, const Costs& costs,
                                  uint64_t* steps) const;

  const uint32_t nodes_;
  Rows certain_, chosen_;
  // Scratch of Cheapest. It is kept, so that a search costs no more than the nodes it visits.
  struct Reached {
    uint32_t round = 0, cost = 0;
    OrderEdge via;
  };
  mutable std::vector<Reached> reached_;
  mutable uint32_t round_ = 0;
};

}  // namespace cleave
