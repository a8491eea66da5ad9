// Finds which classes of cycles there are among transactions, by the names of Adya and Elle. Each
// component of dependencies and real time is decided by itself, with short cycles as evidence.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "checkers/transactions/walk_graph.h"

namespace cleave {

/// The kind of a closed walk, by its dependencies. kUpdate counts as kRw if the walk has no other
/// kRw, and as kWw otherwise.
enum class CycleKind : uint8_t {
  kG0,           // kWw alone
  kG1c,          // kWw and kWr
  kSingle,       // one kRw
  kNonadjacent,  // no two kRw in a row
  kG2,           // any
};
constexpr size_t kCycleKinds = 5;

/// Which order of time the cycle needs besides its dependencies.
enum class CycleOrder : uint8_t { kNone, kProcess, kRealtime };
constexpr size_t kCycleOrders = 3;
inline constexpr CycleOrder kEveryOrder[] = {CycleOrder::kNone, CycleOrder::kProcess,
                                             CycleOrder::kRealtime};

struct CycleClass {
  CycleKind kind;
  CycleOrder order;
};

/// A name such as "G-single-realtime". `item`: whether the kRw are known to be of items, not of
/// predicates. Then the name is "G-single-item-realtime".
std::string CycleName(CycleClass cycle, bool item);

class CycleSearch {
 public:
  /// `graph` must have been found cyclic. `process` has its edges of kProcess. `unordered` has
  /// groups of nodes: any two nodes of a group are joined by a kWw whose direction is not known.
  CycleSearch(const TransactionGraph& graph, std::vector<Edge> process,
              std::vector<std::vector<uint32_t>> unordered, CountSteps step);

  /// Gives the shortest cycle that was found, over the graph's nodes. Each kThrough is merged into
  /// the edge before it. This may take long, so ask only for what is shown.
  using Evidence = std::function<std::vector<Edge>()>;
  /// Calls `found` for each component and each class of cycles in it, the plainest first. Classes
  /// that another class of the component implies are left out. Throws what `step` throws.
  void Run(const std::function<void(CycleClass, const Evidence&)>& found);

  /// After Run: whether the search could not tell if there are cycles of this class (kSingle or
  /// kNonadjacent), because that may depend on the order of the unordered nodes.
  bool Unsettled(CycleClass cycle) const {
    return unsettled_[static_cast<size_t>(cycle.kind)][static_cast<size_t>(cycle.order)];
  }

 private:
  /// For each group with at least two nodes in `names`: the places of these nodes in `names`.
  /// `place` is scratch, by node of the graph, and all kNone before and after.
  std::vector<std::vector<uint32_t>> GroupsInside(const std::vector<uint32_t>& names,
                                                  std::vector<uint32_t>* place) const;

  const TransactionGraph& graph_;
  const std::vector<Edge> process_;
  const std::vector<std::vector<uint32_t>> unordered_;
  const CountSteps step_;
  bool unsettled_[kCycleKinds][kCycleOrders] = {};
};

}  // namespace cleave
