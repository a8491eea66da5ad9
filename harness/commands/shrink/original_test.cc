// Tests what becomes of a stored run's schedule and command.
#include "harness/commands/shrink/original.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;

/// A run on three nodes that a violation stopped after 5 s.
class StoppedRun : public ::testing::Test {
 protected:
  Original Read(const std::string& faults, const std::string& cluster = "") {
    run_.Write("test.json", R"({"violation": "stale-read", "options": {"target": "raft", "nodes": 3,
      "cluster": ")" + cluster + R"(",
      "time_limit": 20000000000, "op_timeout": 2000000000, "command": ["cleave", "test", "raft",
      "--nemesis", "kill", "--yes", "--upgrade", "--bin x", "--datagrams", "--seed", "7"]}})");
    const std::string phase = R"({"process":"nemesis","type":"info","f":"phase",)";
    run_.Write("history.jsonl", phase + R"("time":1000000000,"value":{"phase":"main"}})" + "\n" +
                                    phase + R"("time":6000000000,"value":)" + heal_ + "}\n");
    run_.Write("schedule.json", R"({"faults": [)" + faults + "]}");
    return ReadOriginal(run_.path(), "");
  }

  TemporaryDirectory run_;
  std::string heal_ = R"({"phase":"heal"})";
};

TEST_F(StoppedRun, ARunWithoutNotesStrikesTheLeaderAndOutlastsItsStop) {
  const Original original = Read(R"({"at":4,"f":"start-partition","value":{"shape":"leader",
    "groups":[["n2"],["n1","n3"]],"links":["n1>n2","n2>n1","n2>n3","n3>n2"],"nodes":["n2"]}},
    {"at":5,"f":"stop-partition"})");
  EXPECT_THAT(StepsInWords(original.replay),
              ElementsAre("at 4 s: partition leader|others", "at 9 s: end partition",
                          "and again, until the run ends"));
  EXPECT_EQ(original.replay.time, 20 * kSecond);
}

TEST_F(StoppedRun, ItsTimeCountsFromTheEndOfTheBallastAndTheWarmUp) {
  heal_ = R"({"phase":"heal","ballast-ms":2000,"warm-up-ms":550})";
  const Original original = Read(R"({"at":1,"f":"start-kill","value":{"nodes":["n3"]}},
    {"at":2.45,"f":"stop-kill"})");
  EXPECT_EQ(original.as_run.time, 2500 * kMillisecond);
  EXPECT_TRUE(original.as_run.schedule.faults.at(1).early) << "the end of the run has stopped it";
}

TEST_F(StoppedRun, AFollowerThatLeadsLaterKeepsItsName) {
  const Original original = Read(R"(
    {"at":1,"f":"start-pause","value":{"shape":"one","nodes":["n3"]},"leader":"n1"},
    {"at":2,"f":"stop-pause"}, {"at":3,"f":"start-kill","value":{"nodes":["n3"]},"leader":"n3"},
    {"at":4,"f":"stop-kill"})");
  EXPECT_THAT(StepsInWords(original.recorded),
              ElementsAre("at 1 s: pause n3 (n1 leads)", "at 2 s: end pause",
                          "at 3 s: kill n3 (n3 leads)", "at 4 s: end kill"));
}

TEST_F(StoppedRun, ABridgeKeepsItsLinks) {
  const Original original = Read(R"({"at":1,"f":"start-partition","value":{"shape":"bridge",
    "groups":[["n1"],["n2"],["n3"]],"links":["n1>n3","n3>n1"]}})");
  EXPECT_EQ(DumpJson(original.replay.schedule.faults[0].value), R"({"links":["n1>n3","n3>n1"]})");
}

TEST_F(StoppedRun, ACutFromThreeCoordinatorsIsNoCutOfAllLinks) {
  const std::string links = R"("links":["n1>n4","n1>n5","n1>n6","n4>n1","n5>n1","n6>n1"])";
  const std::string fault = R"({"at":1,"f":"start-partition","value":{"shape":"groups",)"
                            R"("groups":[["n1"],["n4","n5","n6"]],)" +
                            links + "}}";
  EXPECT_THROW(Read(fault), std::exception);
  const Original original = Read(fault, "cluster.json");
  EXPECT_THAT(DumpJson(original.as_run.schedule.faults[0].value), testing::HasSubstr("n6"));
  EXPECT_EQ(original.as_run.schedule.nodes, 3);
}

TEST_F(StoppedRun, AWrittenScheduleKeepsItsEvents) {
  run_.Write(kRequestedSchedule,
             R"({"faults": [{"at":1,"f":"start-kill","value":{"nodes":["leader"]}},
    {"after":{"leader":"new","ms":200},"f":"stop-kill"}]})");
  EXPECT_THAT(StepsInWords(Read(R"({"at":1,"f":"start-kill","value":{"nodes":["n3"]}})").replay),
              ElementsAre("at 1 s: kill leader", "0.2 s after another node leads: end kill"));
}

TEST(NamesOfFailure, ALostWriteMayRemainOnAReplicaButIsNoStaleRead) {
  EXPECT_THAT(NamesOfFailure("lost"), ElementsAre("lost", "diverged"));
  EXPECT_THAT(NamesOfFailure("diverged"), ElementsAre("diverged", "lost", "lost-write"));
  EXPECT_THAT(NamesOfFailure("stale"), ElementsAre("stale"));
}

}  // namespace
}  // namespace cleave
