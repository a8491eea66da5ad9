// What faults choose on a recording cluster with two replica groups.
#include "nemesis/group_turns.h"

#include <gmock/gmock.h>

#include "harness/run/live/store_view.h"
#include "harness/run/nodes/group_teller.h"
#include "nemesis/choice.h"
#include "nemesis/nemesis.h"
#include "nemesis/recording_cluster.h"

namespace cleave {
namespace {

class TargetWithGroups : public RecordingTarget, public GroupTeller {
 public:
  GroupTeller* group_teller() override { return this; }
  asio::awaitable<std::vector<ReplicaGroup>> Groups() override { co_return groups; }

  std::vector<ReplicaGroup> groups = {{"g1", {"n1", "n2", "n3"}, "n2"},
                                      {"g2", {"n4", "n5", "n6"}, "n6"}};
};

class GroupTurns : public testing::Test {
 protected:
  GroupTurns() {
    nemesis_.context().view = &view_;
    nemesis_.context().ask_for_leader = [this] { return LeaderInTurn(); };
  }
  asio::awaitable<std::optional<std::string>> LeaderInTurn() {
    const std::string leader = view_.groups().turn().leader;
    co_return leader.empty() ? std::nullopt : std::optional(leader);
  }
  /// Starts and stops the fault, and returns what it has chosen.
  Json Strike(const std::string& fault, const std::string& value) {
    Invocation invocation = {"start-" + fault, ParseJson(value), nullptr, kNemesis, kNemesis};
    const Completion start = RunToEnd(nemesis_.Invoke(invocation));
    invocation.f = "stop-" + fault;
    RunToEnd(nemesis_.Invoke(invocation));
    return start.value;
  }

  RecordingCluster cluster_{6};
  TargetWithGroups target_;
  StoreView view_{cluster_, target_};
  Nemesis nemesis_{cluster_, target_, 1, {}};
};

TEST_F(GroupTurns, EachLeaderIsCutFromEverybodyAndFromItsFollowersAlone) {
  std::vector<std::string> cuts;
  for (int i = 0; i < 4; ++i) {
    const Json cut = Strike("partition", R"({"shape": "leader"})");
    cuts.push_back(cut.value("group", "") + DumpJson(cut["nodes"]) + DumpJson(cut["groups"][1]));
  }
  EXPECT_THAT(cuts, testing::ElementsAre(R"(g1["n2"]["n1","n3","n4","n5","n6"])",
                                         R"(g2["n6"]["n1","n2","n3","n4","n5"])",
                                         R"(g1["n2"]["n1","n3"])", R"(g2["n6"]["n4","n5"])"));
}

TEST_F(GroupTurns, TwoFaultsThatAlternateBothReachEachGroup) {
  std::set<std::string> struck;
  for (const char* fault : {"kill", "pause", "kill", "pause"}) {
    struck.insert(fault + DumpJson(Strike(fault, R"({"shape": "leader"})")["nodes"]));
  }
  EXPECT_EQ(struck.size(), 4U);
}

TEST_F(GroupTurns, AScheduleMayNameTheGroup) {
  EXPECT_EQ(Strike("kill", R"({"nodes": ["leader"], "group": "g2"})")["nodes"][0], "n6");
  EXPECT_THAT(Strike("kill", R"({"shape": "leader", "group": "g3"})").value("error", ""),
              testing::HasSubstr("g3"));
}

TEST_F(GroupTurns, AMemberStandsInForAnUnknownLeader) {
  target_.groups[1].leader.clear();
  for (int i = 0; i < 10; ++i) {
    const Json cut = Strike("partition", R"({"shape": "leader", "group": "g2"})");
    EXPECT_EQ(cut["instead-of"], "leader");
    EXPECT_EQ(target_.groups[1].Among(cut["groups"][0].get<NodeSet>()), 1);
  }
}

TEST_F(GroupTurns, AMinorityLeavesEachGroupItsMajorityAndAMajorityTakesThatOfOne) {
  for (size_t i = 0; i < 10; ++i) {
    const auto few = Strike("kill", R"({"shape": "minority"})")["nodes"].get<NodeSet>();
    for (const ReplicaGroup& group : target_.groups) EXPECT_EQ(group.Among(few), 1);
    const Json many = Strike("kill", R"({"shape": "majority"})");
    EXPECT_EQ(many["nodes"].size(), 2U);
    EXPECT_EQ(view_.groups().shape().Find(many["group"])->Among(many["nodes"].get<NodeSet>()), 2);
  }
}

TEST_F(GroupTurns, DamageRefusesTheMajorityOfAGroup) {
  Strike("pause", "null");  // This asks for the groups.
  EXPECT_THAT(Strike("damage", R"({"nodes": ["n1", "n2"]})").value("error", ""),
              testing::HasSubstr("more than a minority of a replica group"));
}

}  // namespace
}  // namespace cleave
