// Tests the fault upgrade on a recording cluster.
#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

TEST(Upgrade, RestartsNodesWithTheOtherOptionsAndLaterTakesThemBack) {
  Harm harm(3);
  const Json evidence = harm.Evidence("start-upgrade", R"({"nodes":["n1","n3"]})");
  EXPECT_EQ(DumpJson(evidence["changed"]),
            R"({"n1":{"before":"","now":"--new"},"n3":{"before":"","now":"--new"}})");
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_EQ(harm.cluster.node(1).starts, 0);
  const Json healed = harm.Evidence("stop-upgrade");
  EXPECT_EQ(DumpJson(healed["as-before"]), R"(["n1","n3"])");
  EXPECT_EQ(healed["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).processes[0].command, "server");
}

TEST(Upgrade, ANodeThatIsKilledMeanwhileStartsWithTheOtherOptions) {
  Harm harm(3);
  harm.Do("start-upgrade", R"({"nodes":["n1"]})");
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  harm.Do("stop-kill");
  EXPECT_EQ(harm.cluster.node(0).processes[0].command, "server --new");
}

TEST(Upgrade, ANodeThatAnotherFaultKeepsDownIsNotStarted) {
  Harm harm(3);
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  harm.Do("start-upgrade", R"({"nodes":["n1","n2"]})");
  EXPECT_FALSE(harm.cluster.node(0).Running());
  harm.Do("stop-kill");
  EXPECT_EQ(harm.cluster.node(0).processes[0].command, "server --new");
  EXPECT_EQ(harm.Evidence("stop-upgrade")["healed"], true);
}

TEST(Upgrade, StopsAtTheFirstNodeThatDoesNotServeAgain) {
  Harm harm(3);
  harm.target.refuses = [](const Node& node) { return node.name() == "n1"; };
  const Completion completion = harm.Do("start-upgrade", R"({"nodes":["n1","n2"]})");
  EXPECT_EQ(completion.error, "inject");
  EXPECT_NE(completion.text.find("n1 exited with 0"), std::string::npos) << completion.text;
  EXPECT_EQ(harm.cluster.node(1).starts, 0);
}

TEST(Upgrade, ThatChangesNoCommandLineIsNotEffective) {
  Harm harm(3);
  for (int i = 0; i < 3; ++i) harm.cluster.node(i).processes[0].command = "server --new";
  EXPECT_EQ(harm.Evidence("start-upgrade", R"({"nodes":["n1"]})")["effective"], false);
}

TEST(Upgrade, IsNotHealedUntilTheServerCouldBeStarted) {
  Harm harm(3);
  harm.Do("start-upgrade", R"({"nodes":["n1"]})");
  harm.target.broken = true;
  EXPECT_EQ(harm.Do("stop-upgrade").value["evidence"]["healed"], false);
  harm.target.broken = false;
  EXPECT_EQ(harm.Evidence("stop-upgrade")["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).processes[0].command, "server");
}

}  // namespace
}  // namespace cleave
