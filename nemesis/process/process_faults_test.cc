// Tests of the faults "kill" and "pause", alone and together, on a recording cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST(Kill, ShowsThePidsThatAreGone) {
  Harm harm(3);
  const Completion completion = harm.Do("start-kill", R"({"nodes":["n2"]})");
  EXPECT_EQ(DumpJson(completion.value["evidence"]),
            R"({"pids":{"n2":[20]},"gone":true,"effective":true})");
  EXPECT_EQ(DumpJson(completion.value["nodes"]), R"(["n2"])");
  EXPECT_FALSE(harm.cluster.node(1).Running());
}

TEST(Shutdown, SaysHowTheServersEnded) {
  Harm harm(3);
  const Json evidence = harm.Evidence("start-shutdown", R"({"nodes":["n2"]})");
  EXPECT_EQ(DumpJson(evidence),
            R"({"pids":{"n2":[20]},"gone":true,"ended":{"n2":"exited with 0"},"effective":true})");
  EXPECT_EQ(harm.Evidence("stop-shutdown")["healed"], true);
  EXPECT_TRUE(harm.cluster.node(1).Running());
}

TEST(Kill, HealingStartsTheServersAgain) {
  Harm harm(3);
  harm.Do("start-kill", R"({"nodes":["n2","n3"]})");
  const Json evidence = harm.Evidence("stop-kill");
  EXPECT_EQ(DumpJson(evidence["running"]), R"({"n2":[100,101],"n3":[100,101]})");
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_EQ(harm.cluster.node(0).starts, 0);
}

TEST(Kill, OfANodeThatIsDownIsNotEffective) {
  Harm harm(3);
  harm.cluster.node(0).processes.clear();
  const Json evidence = harm.Evidence("start-kill", R"({"nodes":["n1"]})");
  EXPECT_EQ(evidence["effective"], false);
  EXPECT_EQ(DumpJson(evidence["already-down"]), R"(["n1"])");
}

TEST(Kill, ThatLeavesAProcessAliveIsNotEffective) {
  Harm harm(3);
  harm.cluster.node(0).immortal = true;
  const Json evidence = harm.Evidence("start-kill", R"({"nodes":["n1"]})");
  EXPECT_EQ(evidence["effective"], false);
  EXPECT_EQ(DumpJson(evidence["alive"]), R"({"n1":[10]})");
}

TEST(Kill, ANodeThatDoesNotStopIsKilledWithTheOthers) {
  Harm harm(3);
  harm.cluster.node(0).pause_error = "processes did not stop within 2000 ms of SIGSTOP";
  const Completion completion = harm.Do("start-kill", R"({"nodes":["n1","n2"]})");
  EXPECT_EQ(completion.error, "");
  EXPECT_EQ(completion.value["evidence"]["effective"], true);
}

TEST(Kill, AnErrorForOneNodeDoesNotKeepTheOthersAlive) {
  Harm harm(3);
  harm.cluster.node(0).immortal = true;
  harm.cluster.node(0).kill_error = "n1: its processes survive SIGKILL";
  const Completion completion = harm.Do("start-kill", R"({"nodes":["n1","n2"]})");
  EXPECT_EQ(completion.error, "inject");
  EXPECT_EQ(completion.text, "n1: its processes survive SIGKILL");
  EXPECT_FALSE(harm.cluster.node(1).Running());
}

TEST(Kill, HealingContinuesANodeThatWasStoppedButCouldNotBeKilled) {
  Harm harm(3);
  harm.cluster.node(0).immortal = true;
  harm.Do("start-kill", R"({"nodes":["n1","n2"]})");
  EXPECT_EQ(harm.cluster.node(0).processes[0].state, 'T');
  EXPECT_EQ(harm.Evidence("stop-kill")["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).processes[0].state, 'S');
}

TEST(Kill, IsNotHealedWhileAProcessIsStopped) {
  Harm harm(3);
  harm.cluster.node(0).immortal = true;
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  harm.cluster.node(0).Pause();
  const Json evidence = harm.Evidence("stop-kill");
  EXPECT_EQ(evidence["healed"], false);
  EXPECT_EQ(DumpJson(evidence["stopped"]), R"(["n1"])");
}

TEST(Kill, IsNotHealedUntilTheServerRuns) {
  Harm harm(3);
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  harm.target.broken = true;
  const Completion failed = harm.Do("stop-kill");
  EXPECT_EQ(failed.error, "heal");
  EXPECT_EQ(failed.text, "no such program");
  EXPECT_EQ(failed.value["evidence"]["healed"], false);
  ASSERT_EQ(harm.nemesis.HealOps().size(), 1u);
  harm.target.broken = false;
  EXPECT_EQ(harm.Evidence("stop-kill")["healed"], true);
  EXPECT_TRUE(harm.nemesis.HealOps().empty());
}

TEST(OomKill, KillsTheLargestProcessOfANode) {
  Harm harm(3);
  harm.cluster.node(0).processes = {{10, 'S', "parent", 5 << 20}, {11, 'S', "worker", 9 << 20}};
  const Json evidence = harm.Evidence("start-oom-kill", R"({"nodes":["n1"]})");
  EXPECT_EQ(DumpJson(evidence["killed"]), R"({"n1":{"pid":11,"command":"worker","kib":9216}})");
  EXPECT_EQ(DumpJson(evidence["survived"]), R"(["n1"])");
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_EQ(harm.cluster.node(0).processes.size(), 1u);
  EXPECT_EQ(harm.Evidence("stop-oom-kill")["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).starts, 0);
}

TEST(OomKill, StartsAServerThatDidNotSurvive) {
  Harm harm(3);
  harm.Do("start-oom-kill", R"({"nodes":["n1"]})");
  EXPECT_FALSE(harm.cluster.node(0).Running());
  EXPECT_EQ(harm.Evidence("stop-oom-kill")["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).starts, 1);
}

TEST(OomKill, StartsAServerWhoseNodeEndedAMomentAfterIt) {
  Harm harm(3);
  harm.cluster.node(0).lingers = 20;
  EXPECT_EQ(DumpJson(harm.Evidence("start-oom-kill", R"({"nodes":["n1"]})")["survived"]), "[]");
  harm.Do("stop-oom-kill");
  EXPECT_EQ(harm.cluster.node(0).starts, 1);
}

TEST(OomKill, IsNotHealedUntilTheServerCouldBeStarted) {
  Harm harm(3);
  harm.Do("start-oom-kill", R"({"nodes":["n1"]})");
  harm.target.broken = true;
  EXPECT_EQ(harm.Do("stop-oom-kill").error, "heal");
  harm.target.broken = false;
  EXPECT_EQ(harm.Evidence("stop-oom-kill")["healed"], true);
  EXPECT_EQ(harm.cluster.node(0).starts, 1);
}

TEST(OomKill, OfANodeThatIsDownIsNotEffective) {
  Harm harm(3);
  harm.cluster.node(0).processes.clear();
  EXPECT_EQ(harm.Evidence("start-oom-kill", R"({"nodes":["n1"]})")["effective"], false);
}

TEST(Cpu, ShowsTheShareThatWasMeasured) {
  Harm harm(3);
  ProcessorUse& use = harm.cluster.node(1).processor;
  use = {std::chrono::seconds(2), std::chrono::milliseconds(410), 20, 0.2};
  harm.Do("start-cpu", R"({"nodes":["n2"],"percent":20})");
  EXPECT_EQ(harm.cluster.node(1).processor_share, 0.2);
  const Json evidence = harm.Evidence("stop-cpu");
  EXPECT_EQ(DumpJson(evidence["measured"]["n2"]),
            R"({"looks":20,"could-run-percent":20.0,"seconds":2.0,"processor-seconds":0.41})");
  EXPECT_EQ(evidence["effective"], true);
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(harm.cluster.node(1).processor_share, 1);
}

TEST(Cpu, IsNotEffectiveIfProcessesRanAllTheSame) {
  Harm harm(3);
  harm.cluster.node(0).processor = {std::chrono::seconds(2), std::chrono::seconds(2), 20, 0.95};
  harm.Do("start-cpu", R"({"nodes":["n1"],"percent":20})");
  EXPECT_EQ(harm.Evidence("stop-cpu")["effective"], false);
}

TEST(Cpu, RefusesAnImpossibleShare) {
  Harm harm(3);
  for (const char* percent : {"0", "100", "\"half\"", "2.5"}) {
    const std::string value = std::string(R"({"nodes":["n1"],"percent":)") + percent + "}";
    EXPECT_EQ(harm.Do("start-cpu", value).error, "choose") << percent;
  }
}

TEST(Kill, AServerThatEndsByItselfAfterItWasStartedIsNoFaultThatIsLeft) {
  Harm harm(3);
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  harm.target.refuses = [](const Node&) { return true; };
  const Json evidence = harm.Evidence("stop-kill");
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(DumpJson(evidence["down"]), R"({"n1":"exited with 0"})");
}

TEST(Kill, ShapesDecideTheNumberOfNodes) {
  const std::pair<const char*, size_t> kCounts[] = {
      {"one", 1}, {"minority", 2}, {"majority", 3}, {"all", 5}};
  for (const auto& [shape, count] : kCounts) {
    Harm harm(5);
    const Json value = harm.Do("start-kill", "{\"shape\":\"" + std::string(shape) + "\"}").value;
    EXPECT_EQ(value["nodes"].size(), count) << shape;
  }
}

TEST(Kill, WhichIsASynonymOfShape) {
  Harm harm(5);
  EXPECT_EQ(harm.Do("start-kill", R"({"shape":"majority"})").value["nodes"].size(), 3u);
}

TEST(Kill, LeaderIsKilled) {
  Harm harm(5);
  harm.target.leader = "n3";
  EXPECT_EQ(DumpJson(harm.Do("start-kill", R"({"shape":"leader"})").value["nodes"]), R"(["n3"])");
}

TEST(Kill, WithoutALeaderKillsOneAndSaysSo) {
  Harm harm(5);
  const Json value = harm.Do("start-kill", R"({"shape":"leader"})").value;
  EXPECT_EQ(value["instead-of"], "leader");
  EXPECT_EQ(value["nodes"].size(), 1u);
}

TEST(Kill, PrefersNodesThatRun) {
  Harm harm(5);
  for (int i : {0, 1, 3, 4}) harm.cluster.node(i).processes.clear();
  EXPECT_EQ(DumpJson(harm.Do("start-kill", R"({"shape":"one"})").value["nodes"]), R"(["n3"])");
}

TEST(Kill, UnknownNodesAndShapesAreRefused) {
  for (const char* value :
       {R"({"nodes":["n9"]})", R"({"nodes":[]})", R"({"nodes":["n1","n1"]})", R"({"nodes":"n1"})",
        R"({"shape":"few"})", R"({"shape":1})", R"({"shpae":"all"})"}) {
    Harm harm(3);
    EXPECT_EQ(harm.Do("start-kill", value).error, "choose") << value;
    EXPECT_TRUE(harm.cluster.node(0).Running()) << value;
  }
}

TEST(Pause, ShowsEveryProcessStopped) {
  Harm harm(3);
  const Json evidence = harm.Evidence("start-pause", R"({"nodes":["n1","n3"]})");
  EXPECT_EQ(DumpJson(evidence), R"({"states":{"n1":{"10":"T"},"n3":{"30":"T"}},"effective":true})");
}

TEST(Pause, HealingContinuesEveryProcess) {
  Harm harm(3);
  harm.Do("start-pause", R"({"nodes":["n1"]})");
  EXPECT_EQ(DumpJson(harm.Evidence("stop-pause")),
            R"({"states":{"n1":{"10":"S"}},"effective":true,"healed":true})");
}

TEST(Pause, OfANodeThatIsDownIsNotEffective) {
  Harm harm(3);
  harm.Do("start-kill", R"({"nodes":["n1"]})");
  const Json evidence = harm.Evidence("start-pause", R"({"nodes":["n1"]})");
  EXPECT_EQ(evidence["effective"], false);
  EXPECT_EQ(DumpJson(evidence["already-down"]), R"(["n1"])");
}

TEST(Faults, APausedNodeCanBeKilledAndStartedAgain) {
  Harm harm(3);
  harm.Do("start-pause", R"({"nodes":["n1"]})");
  EXPECT_EQ(harm.Evidence("start-kill", R"({"nodes":["n1"]})")["effective"], true);
  EXPECT_EQ(harm.Evidence("stop-kill")["healed"], true);
  const Json evidence = harm.Evidence("stop-pause");
  EXPECT_EQ(evidence["healed"], true);
  EXPECT_EQ(evidence["effective"], true) << "it took effect until the kill";
}

TEST(KeepMajority, NoNodeEndsWhileAnotherOneIsStillAway) {
  Harm harm(3);
  harm.nemesis.KeepMajority({"kill", "shutdown"});
  EXPECT_EQ(harm.Do("start-kill", R"({"nodes": ["n1"]})").error, "");
  EXPECT_EQ(harm.Do("start-shutdown", R"({"nodes": ["n2"]})").text,
            "left out to keep a majority, while n1 did not serve");
  EXPECT_TRUE(harm.cluster.nodes()[1]->Running());
  harm.Do("stop-kill");
  EXPECT_EQ(harm.Do("start-shutdown", R"({"nodes": ["n2"]})").error, "");
}

}  // namespace
}  // namespace cleave
