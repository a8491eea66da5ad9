// Compares the mending of an order with a topological sort of the whole graph.
#include "checkers/transactions/registers/order_graph.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"

namespace cleave {
namespace {

TEST(OrderGraph, MendingGivesAnOrderExactlyIfThereIsNoCycle) {
  TestRandom random(5);
  uint64_t cyclic = 0;
  const uint64_t count = AskedHistories().value_or(100'000);
  for (uint64_t i = 0; i < count; ++i) {
    const uint32_t nodes = 2 + random.Below(random.Below(8) == 0 ? 300 : 20);
    const uint32_t reach = 1 + random.Below(nodes);
    std::vector<OrderEdge> certain, chosen;
    for (uint32_t e = random.Below(2 * nodes); e > 0; --e) {
      const uint32_t a = random.Below(nodes - 1);
      const uint32_t b = std::min(nodes - 1, a + 1 + random.Below(reach));
      const uint32_t kind = random.Below(6);
      if (kind > 1) certain.push_back({a, b});
      if (kind <= 1) chosen.push_back(kind == 0 ? OrderEdge{a, b, 1} : OrderEdge{b, a, 1});
    }
    OrderGraph graph(nodes);
    graph.SetCertain(certain);
    graph.SetChosen(chosen);
    std::vector<uint32_t> order(nodes), place(nodes);
    std::iota(order.begin(), order.end(), 0);
    const bool expected = graph.Sorted(order).size() == nodes;
    size_t cycles = 0;
    const bool acyclic = graph.Mend(&order, [&](const std::vector<OrderEdge>& cycle) {
      ++cycles;
      for (size_t k = 0; k < cycle.size(); ++k) {
        EXPECT_EQ(cycle[k].to, cycle[(k + 1) % cycle.size()].from) << "graph number " << i;
      }
    });
    ASSERT_EQ(acyclic, expected) << "graph number " << i;
    ASSERT_EQ(cycles == 0, expected) << "graph number " << i;
    cyclic += !acyclic;
    for (uint32_t k = 0; k < nodes; ++k) place[order[k]] = k;
    const auto forwards = [&](const OrderEdge& e) { return place[e.from] < place[e.to]; };
    ASSERT_TRUE(std::ranges::all_of(certain, forwards)) << "graph number " << i;
    ASSERT_EQ(std::ranges::all_of(chosen, forwards), expected) << "graph number " << i;
  }
  EXPECT_GT(cyclic, count / 10);
  EXPECT_LT(cyclic, count * 9 / 10);
}

}  // namespace
}  // namespace cleave
