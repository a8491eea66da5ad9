// Tests of tolerance.h.
#include "harness/commands/shrink/tolerance.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

Scenario KillOfTwoAmongSix(const std::string& first, const std::string& second) {
  Scenario scenario;
  scenario.schedule.nodes = 6;
  const Json value = {{"nodes", Json::array({first, second})}};
  scenario.schedule.faults.push_back({0, "start-kill", value});
  return scenario;
}

TEST(ShrinkTolerance, AMinorityOfEachGroupDoesNotAllowTheMajorityOfOne) {
  Tolerance tolerance(
      StoreShape{{{"a", {"n1", "n2", "n3"}}, {"b", {"n4", "n5", "n6"}}}, StoreShape::kDeclared});
  tolerance.Include(KillOfTwoAmongSix("n1", "n4"));
  EXPECT_TRUE(tolerance.Allows(KillOfTwoAmongSix("n2", "n6")));
  EXPECT_FALSE(tolerance.Allows(KillOfTwoAmongSix("n1", "n2")));
  tolerance.Include(KillOfTwoAmongSix("n4", "n5"));
  EXPECT_TRUE(tolerance.Allows(KillOfTwoAmongSix("n1", "n2")));
}

}  // namespace
}  // namespace cleave
