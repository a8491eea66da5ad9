// Tests of the fault "damage" on a recording cluster whose nodes have files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "harness/base/temporary_directory_test.h"
#include "harness/run/faults/file_damage.h"
#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;

const std::string kContent = "0123456789";

class DamageTest : public ::testing::Test {
 protected:
  explicit DamageTest(int nodes = 5) : harm_(nodes) {
    for (int i = 0; i < nodes; ++i) {
      RecordingNode& node = harm_.cluster.node(i);
      node.data = directory_ / node.name() / "data";
      node.logs = directory_ / node.name();
      Write(node, kContent);
    }
  }
  void Write(const Node& node, const std::string& content) {
    directory_.Write(node.name() + "/data/db/log", content);
  }
  static std::string Read(const Node& node) {
    std::ifstream in(node.data_directory() / "db/log", std::ios::binary);
    return {std::istreambuf_iterator<char>(in), {}};
  }
  std::string ReadFirst() { return Read(harm_.cluster.node(0)); }

  TemporaryDirectory directory_;
  Harm harm_;
};

TEST_F(DamageTest, FlipsOneBitWhileTheNodeIsDown) {
  const Json evidence = harm_.Evidence(
      "start-damage", R"({"nodes":["n1"],"kind":"flip","file":"db/log","offset":2,"bit":0})");
  EXPECT_EQ(ReadFirst(), "0133456789");
  EXPECT_FALSE(harm_.cluster.node(0).Running());
  EXPECT_EQ(DumpJson(evidence["damaged"]), R"({"n1":{"file":"db/log","size":10,"differs-at":2}})");
  EXPECT_EQ(evidence["effective"], true);
}

TEST_F(DamageTest, TruncatesAndMisplaces) {
  harm_.Do("start-damage", R"({"nodes":["n1"],"kind":"truncate","bytes":3})");
  EXPECT_EQ(ReadFirst(), "0123456");
  harm_.Do("stop-damage");
  harm_.Do("start-damage", R"({"nodes":["n1"],"kind":"misplace","offset":0,"to":4,"bytes":2})");
  EXPECT_EQ(ReadFirst(), "0123016");
}

TEST_F(DamageTest, HitsTheUsedBytesBesideReservedSpace) {
  const Node& node = harm_.cluster.node(0);
  const auto index = node.data_directory() / "index";
  directory_.Write("n1/data/index", "");
  std::filesystem::resize_file(index, 1 << 30);
  for (const char* kind : {"flip", "truncate"}) {
    Write(node, kContent + std::string(100'000, '\0'));
    const Json evidence =
        harm_.Evidence("start-damage", DumpJson({{"nodes", {"n1"}}, {"kind", kind}}));
    EXPECT_EQ(evidence["damaged"]["n1"]["file"], "db/log") << kind;
    EXPECT_LT(evidence["damaged"]["n1"]["differs-at"], kContent.size()) << kind;
    harm_.Do("stop-damage");
  }
}

TEST_F(DamageTest, APatternNamesTheFiles) {
  directory_.Write("n1/data/db/commit-1798.log", "a");
  const Json evidence =
      harm_.Evidence("start-damage", R"({"nodes":["n1"],"kind":"flip","file":"*/commit-#.log"})");
  EXPECT_EQ(evidence["damaged"]["n1"]["file"], "db/commit-1798.log");
}

TEST_F(DamageTest, AnOldCopyIsFromTheStrikeBefore) {
  const std::string old_copy = R"({"nodes":["n1"],"kind":"old-copy"})";
  EXPECT_EQ(harm_.Evidence("start-damage", old_copy)["effective"], false);
  harm_.Do("stop-damage");
  Write(harm_.cluster.node(0), "newer");
  EXPECT_EQ(harm_.Evidence("start-damage", old_copy)["effective"], true);
  EXPECT_EQ(ReadFirst(), kContent);
}

TEST_F(DamageTest, AServerThatAcceptsTheFileGoesOnWithItAndTheNemesisSaysSo) {
  harm_.Do("start-damage", R"({"nodes":["n1"],"kind":"truncate","bytes":3})");
  const Json evidence = harm_.Evidence("stop-damage");
  EXPECT_EQ(DumpJson(evidence["lasting"]), R"(["n1"])");
  EXPECT_EQ(harm_.nemesis.Active(), std::vector<std::string>{"damage n1"});
  EXPECT_TRUE(harm_.nemesis.HealOps().empty());
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(ReadFirst(), "0123456");
}

TEST_F(DamageTest, AServerThatRefusesTheFileGetsItBack) {
  harm_.target.refuses = [](const Node& node) { return Read(node) != kContent; };
  harm_.Do("start-damage", R"({"nodes":["n1"],"kind":"truncate","bytes":3})");
  const Json evidence = harm_.Evidence("stop-damage");
  EXPECT_EQ(DumpJson(evidence["refused"]), R"({"n1":"exited with 0"})");
  EXPECT_TRUE(harm_.nemesis.Active().empty());
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(ReadFirst(), kContent);
  EXPECT_TRUE(harm_.cluster.node(0).Running());
}

TEST_F(DamageTest, StrikesOnlyAMinorityDuringARun) {
  std::set<std::string> struck;
  for (int i = 0; i < 20; ++i) {
    struck.insert(harm_.Do("start-damage").value["nodes"][0]);
    harm_.Do("stop-damage");
  }
  EXPECT_EQ(struck.size(), 2u);
  Json others = Json::array();
  for (const auto& node : harm_.cluster.nodes()) {
    if (!struck.contains(node->name())) others.push_back(node->name());
  }
  const Completion refused = harm_.Do("start-damage", DumpJson({{"nodes", others}}));
  EXPECT_EQ(refused.error, "choose");
  EXPECT_THAT(refused.text, HasSubstr("without a good copy"));
}

TEST_F(DamageTest, BeyondQuorumEveryNodeIsStruck) {
  std::set<std::string> struck;
  for (int i = 0; i < 100 && struck.size() < 5; ++i) {
    struck.insert(harm_.Do("start-damage", R"({"shape":"beyond-quorum"})").value["nodes"][0]);
    harm_.Do("stop-damage");
  }
  EXPECT_EQ(struck.size(), 5u);
}

TEST_F(DamageTest, TheRecordedParametersDoTheSameAgain) {
  Completion first = harm_.Do("start-damage", R"({"shape":"flip"})");
  ASSERT_EQ(first.value["evidence"]["effective"], true);
  const std::string name = first.value["nodes"][0];
  const Node& node = *harm_.cluster.nodes()[name[1] - '1'];
  const std::string damaged = Read(node);
  harm_.Do("stop-damage");
  Write(node, kContent);
  first.value.erase("evidence");
  harm_.Do("start-damage", DumpJson(first.value));
  EXPECT_EQ(Read(node), damaged);
}

TEST_F(DamageTest, ImpossibleParametersAreRefused) {
  for (const char* value :
       {R"({"kind":"burn"})", R"({"shape":"one"})", R"({"file":"../x"})", R"({"file":7})",
        R"({"nodes":[]})", R"({"kind":"flip","bit":8})", R"({"kind":"truncate","bytes":-1})"}) {
    EXPECT_EQ(harm_.Do("start-damage", value).error, "choose") << value;
  }
  EXPECT_EQ(harm_.Do("start-damage", R"({"nodes":["n1"],"kind":"flip","file":"x"})").error,
            "inject");
}

class DamageOfOneNode : public DamageTest {
 protected:
  DamageOfOneNode() : DamageTest(1) {}
};

TEST_F(DamageOfOneNode, TheAdviceForAScheduleWorks) {
  EXPECT_THAT(harm_.Do("start-damage").text, HasSubstr(R"("beyond-quorum": true)"));
  EXPECT_EQ(harm_.Do("start-damage", R"({"nodes":["n1"],"beyond-quorum":true})").error, "");
}

TEST_F(DamageOfOneNode, NeedsThePermissionToGoBeyondAQuorum) {
  EXPECT_THAT(harm_.Do("start-damage").text, HasSubstr("--beyond-quorum allows"));
  EXPECT_EQ(harm_.Do("start-damage", R"({"shape":"flip-beyond-quorum"})").error, "");
}

}  // namespace
}  // namespace cleave
