// Tests of the names that schedules give to nodes.
#include "nemesis/schedules/named_nodes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;

/// n2 leads three nodes.
class NamedHarm : public ::testing::Test {
 protected:
  NamedHarm() { harm_.target.leader = "n2"; }

  Json Links(const std::string& f, const std::string& links) {
    const Json value = harm_.Do("start-" + f, R"({"links":)" + links + "}").value;
    harm_.Do("stop-" + f);
    return value.value("links", value);
  }

  Harm harm_{3, 1, {}, Faults(), {{"old", "leader"}, {"asker", "follower"}, {"third", "follower"}}};
};

TEST_F(NamedHarm, ALeaderIsTheNodeThatLeadsWhenTheFaultStarts) {
  EXPECT_EQ(harm_.Do("start-pause", R"({"nodes":["leader"]})").value["nodes"], Json({"n2"}));
  harm_.Do("stop-pause");
  harm_.target.leader = "n3";
  EXPECT_EQ(harm_.Do("start-pause", R"({"nodes":["leader"]})").value["nodes"], Json({"n3"}));
}

TEST_F(NamedHarm, ANameStaysTheSameNode) {
  const Json before = Links("partition", R"(["old>asker"])");
  harm_.target.leader = "n3";
  EXPECT_EQ(Links("partition", R"(["old>asker"])"), before);
  EXPECT_EQ(before[0].get<std::string>().substr(0, 3), "n2>");
}

TEST_F(NamedHarm, NamesOfFollowersAreDifferentNodes) {
  const Json groups =
      harm_.Do("start-partition", R"({"groups":[["old"],["asker"],["third"]]})").value["groups"];
  EXPECT_EQ(groups[0], Json({"n2"}));
  EXPECT_NE(groups[1], groups[2]);
}

TEST_F(NamedHarm, ARoleThatNobodyHasIsAnError) {
  harm_.target.leader = std::nullopt;
  const Completion completion = harm_.Do("start-pause", R"({"nodes":["old"]})");
  EXPECT_EQ(completion.error, "choose");
  EXPECT_THAT(completion.text, HasSubstr("no node is \"old\": the store names no leader now"));
  harm_.target.leader = "n1";
  EXPECT_EQ(harm_.Do("start-pause", R"({"nodes":["old"]})").value["nodes"], Json({"n1"}));
}

TEST_F(NamedHarm, OthersAreTheNodesThatTheFaultDoesNotName) {
  const Json value = harm_.Do("start-partition", R"({"groups":[["leader"],["others"]]})").value;
  EXPECT_EQ(DumpJson(value["groups"]), R"([["n2"],["n1","n3"]])");
}

TEST_F(NamedHarm, FollowersNeedALeader) {
  EXPECT_EQ(DumpJson(harm_.Do("start-pause", R"({"nodes":["followers"]})").value["nodes"]),
            R"(["n1","n3"])");
  harm_.Do("stop-pause");
  harm_.target.leader = std::nullopt;
  EXPECT_THAT(harm_.Do("start-pause", R"({"nodes":["followers"]})").text,
              HasSubstr("the store names no leader"));
}

TEST(NamedNodes, ASelectorInAListChoosesAsTheShapeDoes) {
  for (const std::string word : {"one", "minority", "majority", "all"}) {
    Harm listed(5, 7), shaped(5, 7);
    const Json nodes = shaped.Do("start-pause", R"({"shape":")" + word + "\"}").value.at("nodes");
    EXPECT_EQ(listed.Do("start-pause", R"({"nodes":[")" + word + "\"]}").value["nodes"], nodes);
  }
}

TEST(NamedNodes, ANameHidesASelector) {
  Harm harm(3, 1, {}, Faults(), {{"all", "leader"}});
  harm.target.leader = "n3";
  EXPECT_EQ(harm.Do("start-pause", R"({"nodes":["all"]})").value["nodes"], Json({"n3"}));
}

TEST_F(NamedHarm, ANodeThatStandsForTheLeaderTradesNamesWithItForGood) {
  EXPECT_EQ(harm_.Do("start-pause", R"({"nodes":["n1"],"as-leader":"n1"})").value["nodes"],
            Json({"n2"}));
  EXPECT_EQ(Links("partition", R"(["n2>n3"])"), Json({"n1>n3"}));
  harm_.target.leader = "n3";
  EXPECT_EQ(harm_.Do("start-kill", R"({"nodes":["n2"],"as-leader":"n2"})").value["nodes"],
            Json({"n3"}));
  EXPECT_EQ(Links("partition", R"(["n1>n3"])"), Json({"n2>n1"}));
}

TEST_F(NamedHarm, TheScheduleNotesWhoLedAndWhichStopsCameEarly) {
  Links("partition", R"(["n1>n3"])");
  harm_.target.leader = "n3";
  harm_.Do("start-pause", R"({"nodes":["leader"]})");
  for (const Op& op : harm_.nemesis.HealOps()) harm_.Do(op.f, DumpJson(op.value));
  const auto faults = ParseSchedule(ToText(harm_.nemesis.schedule()), "s").faults;
  ASSERT_EQ(faults.size(), 4u);
  EXPECT_EQ(faults[0].leader, "n2");
  EXPECT_FALSE(faults[1].early);
  EXPECT_EQ(faults[2].leader, "n3");
  EXPECT_TRUE(faults[3].early);
}

TEST(NamedNodes, TooFewFollowersAreAnError) {
  Harm harm(2, 1, {}, Faults(), {{"a", "follower"}, {"b", "follower"}});
  harm.target.leader = "n1";
  EXPECT_THAT(harm.Do("start-pause", R"({"nodes":["a"]})").text,
              HasSubstr("no node is left for \"b\""));
}

TEST(SupposeNodes, PutsDifferentNodesForDifferentWords) {
  const Json parameters = ParseJson(R"({"links":["leader>n1","a>leader"],"ms":5})");
  EXPECT_EQ(DumpJson(SupposeNodes({{"a", "follower"}}, 3, parameters)),
            R"({"links":["n2>n1","n3>n2"],"ms":5})");
}

}  // namespace
}  // namespace cleave
