// See order_graph.h. Nothing here recurses.
#include "checkers/transactions/registers/order_graph.h"

#include <algorithm>
#include <deque>
#include <numeric>
#include <queue>

#include "checkers/transactions/strong_components.h"

namespace cleave {
namespace {

bool IsChosen(const OrderEdge& e) { return e.choice != 0; }

}  // namespace

OrderGraph::Rows::Rows(std::vector<OrderEdge> all, uint32_t nodes) : begin(nodes + 1, 0) {
  for (const OrderEdge& e : all) ++begin[e.from + 1];
  std::partial_sum(begin.begin(), begin.end(), begin.begin());
  edges.resize(all.size());
  std::vector<uint32_t> next(begin.begin(), begin.end() - 1);
  for (const OrderEdge& e : all) edges[next[e.from]++] = e;
}

std::vector<uint32_t> OrderGraph::Sorted(std::span<const uint32_t> priority) const {
  std::vector<uint32_t> indegree(nodes_, 0), order;
  for (const OrderEdge& e : certain_.edges) ++indegree[e.to];
  for (const OrderEdge& e : chosen_.edges) ++indegree[e.to];
  using Entry = std::pair<uint32_t, uint32_t>;
  std::priority_queue<Entry, std::vector<Entry>, std::greater<>> ready;
  for (uint32_t v = 0; v < nodes_; ++v) {
    if (indegree[v] == 0) ready.emplace(priority[v], v);
  }
  order.reserve(nodes_);
  while (!ready.empty()) {
    const uint32_t v = ready.top().second;
    ready.pop();
    order.push_back(v);
    ForEachOut(v, [&](const OrderEdge& e) {
      if (--indegree[e.to] == 0) ready.emplace(priority[e.to], e.to);
    });
  }
  return order;
}

std::vector<uint32_t> OrderGraph::Components() const {
  const auto degree = [&](uint32_t v) {
    return static_cast<uint32_t>(certain_.Of(v).size() + chosen_.Of(v).size());
  };
  const auto target = [&](uint32_t v, uint32_t i) {
    const auto certain = certain_.Of(v);
    return i < certain.size() ? certain[i].to : chosen_.Of(v)[i - certain.size()].to;
  };
  return FindStrongComponents(nodes_, degree, target).component;
}

// 0-1 breadth-first search.
template <class Inside, class Costs>
std::vector<OrderEdge> OrderGraph::Cheapest(const OrderEdge& edge, const Inside& inside,
                                            const Costs& costs, uint64_t* steps) const {
  reached_.resize(nodes_);
  ++round_;
  struct Waiting {
    uint32_t node, cost;
  };
  std::deque<Waiting> queue{{edge.to, 0}};
  reached_[edge.to] = {round_, 0, {}};
  for (; !queue.empty() && queue.front().node != edge.from; --*steps) {
    if (*steps == 0) return {};
    const Waiting now = queue.front();
    queue.pop_front();
    if (reached_[now.node].cost < now.cost) continue;
    ForEachOut(now.node, [&](const OrderEdge& e) {
      if (!inside(e.to)) return;
      const uint32_t cost = now.cost + costs(e);
      Reached& there = reached_[e.to];
      if (there.round == round_ && there.cost <= cost) return;
      there = {round_, cost, e};
      cost == now.cost ? queue.push_front({e.to, cost}) : queue.push_back({e.to, cost});
    });
  }
  if (queue.empty()) return {};
  std::vector<OrderEdge> cycle{edge};
  for (uint32_t v = edge.from; v != edge.to; v = reached_[v].via.from) {
    cycle.push_back(reached_[v].via);
  }
  std::reverse(cycle.begin() + 1, cycle.end());
  return cycle;
}

std::vector<OrderEdge> OrderGraph::CycleThrough(const OrderEdge& edge,
                                                std::span<const uint32_t> components) const {
  const auto inside = [&](uint32_t v) { return components[v] == components[edge.to]; };
  uint64_t steps = UINT64_MAX;
  return Cheapest(edge, inside, IsChosen, &steps);
}

std::vector<OrderEdge> OrderGraph::CycleBefore(const OrderEdge& edge,
                                               std::span<const uint32_t> place,
                                               uint64_t* steps) const {
  return Cheapest(
      edge, [&](uint32_t v) { return place[v] <= place[edge.from]; }, IsChosen, steps);
}

std::vector<OrderEdge> OrderGraph::ShortCycle(uint32_t counted) const {
  constexpr size_t kMostTries = 200;
  const std::vector<uint32_t> components = Components();
  const auto counts = [&](const OrderEdge& e) { return e.to < counted; };
  std::vector<OrderEdge> shortest;
  uint64_t steps = 1'000'000 + 3 * uint64_t{nodes_};  // one search takes at most two for a node
  size_t tries = 0;
  for (const OrderEdge& e : certain()) {
    if (components[e.from] != components[e.to]) continue;
    const auto inside = [&](uint32_t v) { return components[v] == components[e.to]; };
    std::vector<OrderEdge> cycle = Cheapest(e, inside, counts, &steps);
    if (cycle.empty() || ++tries > kMostTries) break;
    if (shortest.empty() ||
        std::ranges::count_if(cycle, counts) < std::ranges::count_if(shortest, counts)) {
      shortest = std::move(cycle);
    }
  }
  return shortest;
}

class OrderGraph::Mender {
 public:
  using Found = std::function<void(const std::vector<OrderEdge>&)>;

  Mender(const OrderGraph& graph, std::vector<uint32_t>* order, const Found& found)
      : graph_(graph), order_(*order), found_(found), place_(order->size()) {
    for (uint32_t i = 0; i < order_.size(); ++i) place_[order_[i]] = i;
  }

  bool Run() {
    std::vector<OrderEdge> backward;
    for (const OrderEdge& e : graph_.chosen()) {
      if (place_[e.to] < place_[e.from]) backward.push_back(e);
    }
    std::ranges::stable_sort(backward, {}, [&](const OrderEdge& e) { return place_[e.to]; });
    for (size_t begin = 0, end = 0; begin < backward.size(); begin = end) {
      first_ = last_ = place_[backward[begin].to];
      for (; end < backward.size() && place_[backward[end].to] <= last_; ++end) {
        last_ = std::max(last_, place_[backward[end].from]);
      }
      SortWindow();
      FindCycles(std::span(backward).subspan(begin, end - begin));
    }
    return acyclic_;
  }

 private:
  /// How far behind a backward edge its cycle is looked for. Every cycle has a backward edge that
  /// leaves its last node, so this only lets cycles with fewer choices be found.
  static constexpr uint32_t kBehind = 64;
  /// The steps of the search for one cycle, and of all searches for each node of the window. A
  /// window always gets one cycle, however long that takes.
  static constexpr uint64_t kStepsACycle = 2000, kStepsANode = 50;

  /// Sorts the components of the nodes from first_ to last_. Nodes move only as far as they must,
  /// because Tarjan's algorithm begins with the last one. Inside a component they keep their order.
  void SortWindow() {
    const uint32_t size = last_ - first_ + 1;
    targets_.clear();
    begin_.assign(1, 0);
    for (uint32_t i = 0; i < size; ++i) {
      graph_.ForEachOut(order_[last_ - i], [&](const OrderEdge& e) {
        if (place_[e.to] <= last_) targets_.push_back(last_ - place_[e.to]);
      });
      begin_.push_back(static_cast<uint32_t>(targets_.size()));
    }
    const StrongComponents found = FindStrongComponents(
        size, [&](uint32_t v) { return begin_[v + 1] - begin_[v]; },
        [&](uint32_t v, uint32_t i) { return targets_[begin_[v] + i]; });
    begin_.assign(found.count + 1, 0);
    for (const uint32_t c : found.component) ++begin_[c + 1];
    std::partial_sum(begin_.begin(), begin_.end(), begin_.begin());
    targets_.assign(order_.begin() + first_, order_.begin() + last_ + 1);
    component_.resize(size);
    for (uint32_t i = 0; i < size; ++i) {
      const uint32_t node = targets_[size - 1 - i], at = last_ - begin_[found.component[i]]++;
      order_[at] = node;
      place_[node] = at;
      component_[at - first_] = found.component[i];
    }
  }

  void FindCycles(std::span<OrderEdge> edges) {
    const auto length = [&](const OrderEdge& e) { return int64_t{place_[e.from]} - place_[e.to]; };
    std::ranges::stable_sort(edges, {}, length);
    const OrderEdge* on_a_cycle = nullptr;
    bool any = false;
    uint64_t steps = 0;
    for (const OrderEdge& e : edges) {
      if (length(e) < 0) continue;
      if (on_a_cycle == nullptr) on_a_cycle = &e;
      const uint64_t allowed = kStepsACycle + 4 * static_cast<uint64_t>(length(e));
      uint64_t left = allowed;
      any |= Search(e, std::min(last_, place_[e.from] + kBehind), &left);
      steps += allowed - left;
      if (steps > kStepsANode * (last_ - first_)) break;
    }
    if (on_a_cycle == nullptr) return;
    acyclic_ = false;
    steps = UINT64_MAX;
    if (!any) Search(*on_a_cycle, last_, &steps);
  }

  bool Search(const OrderEdge& e, uint32_t last, uint64_t* steps) const {
    const uint32_t component = component_[place_[e.to] - first_];
    const auto inside = [&](uint32_t v) {
      return place_[v] <= last && component_[place_[v] - first_] == component;
    };
    const std::vector<OrderEdge> cycle = graph_.Cheapest(e, inside, IsChosen, steps);
    if (!cycle.empty()) found_(cycle);
    return !cycle.empty();
  }

  const OrderGraph& graph_;
  std::vector<uint32_t>& order_;
  const Found& found_;
  std::vector<uint32_t> place_;      // by node
  uint32_t first_ = 0, last_ = 0;    // the places of the window, which no edge leaves backwards
  std::vector<uint32_t> component_;  // by place in the window
  std::vector<uint32_t> begin_, targets_;
  bool acyclic_ = true;
};

bool OrderGraph::Mend(std::vector<uint32_t>* order,
                      const std::function<void(const std::vector<OrderEdge>&)>& found) const {
  return Mender(*this, order, found).Run();
}

}  // namespace cleave
