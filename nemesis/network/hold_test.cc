// Tests of hold on a recording cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Pair;

TEST(Hold, HasTheShapesOfAPartition) {
  Harm harm(3);
  EXPECT_EQ(harm.Do("start-hold").value["shape"], "halves");
  EXPECT_EQ(harm.cluster.network().disturbed[Disturbance::kHold].size(), 4u);
}

TEST(Hold, IsHealedOnceNoPacketWaits) {
  Harm harm(3);
  harm.cluster.network().held = 5;
  EXPECT_EQ(DumpJson(harm.Evidence("start-hold", R"({"links":["n1>n2"]})")),
            R"({"disturbed":["n1>n2"],"held":5,"effective":true})");
  EXPECT_EQ(DumpJson(harm.Evidence("stop-hold")),
            R"({"disturbed":[],"held":5,"effective":true,"waiting":5,"healed":false})");
  harm.cluster.network().held = 0;
  EXPECT_EQ(harm.Evidence("stop-hold")["healed"], true);
}

TEST(Hold, EndsOnItsOwnLinksOnly) {
  Harm harm(3);
  const std::vector<Link>& held = harm.cluster.network().disturbed[Disturbance::kHold];
  harm.Do("start-hold", R"({"links":["n1>n2"]})");
  harm.Do("start-hold#2", R"({"links":["n3>n2"]})");
  EXPECT_THAT(held, ElementsAre(Pair(0, 1), Pair(2, 1)));
  harm.Do("stop-hold");
  EXPECT_THAT(held, ElementsAre(Pair(2, 1)));
  harm.Do("stop-hold#2");
  EXPECT_THAT(held, IsEmpty());
}

TEST(Hold, OfALinkThatIsHeldIsRefused) {
  Harm harm(3);
  harm.Do("start-hold", R"({"links":["n1>n2","n1>n3"]})");
  EXPECT_EQ(harm.Do("start-hold#2", R"({"links":["n1>n3"]})").text,
            "another hold has n1>n3 already");
}

}  // namespace
}  // namespace cleave
