// Tests which node has which role.
#include "harness/run/nodes/roles.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

std::vector<std::string> NamesOf(const std::vector<NodeRole>& roles, int nodes) {
  std::vector<std::string> names;
  for (const NodeRole& role : RolesOfNodes(roles, nodes)) names.push_back(role.name);
  return names;
}

TEST(Roles, TakeNodesInTheirOrderAndTheLastMayTakeTheRest) {
  EXPECT_THAT(NamesOf({{"monitor", 1}, {"data", 2}}, 3), ElementsAre("monitor", "data", "data"));
  EXPECT_THAT(NamesOf({{"monitor", 1}, {"data", 0}}, 4),
              ElementsAre("monitor", "data", "data", "data"));
  EXPECT_THAT(NamesOf({}, 3), IsEmpty());
}

TEST(Roles, EachNeedsANode) {
  EXPECT_EQ(FewestNodes({{"config", 3}, {"router", 1}, {"shard", 0}}), 5);
  EXPECT_EQ(FewestNodes({}), 0);
}

}  // namespace
}  // namespace cleave
