// Tests the sentences of a write's story.
#include "harness/verdict/write_story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "checkers/register/linearizable.h"
#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

constexpr char kBeforeFinalReads[] = R"( | nemesis: info phase {"phase":"final"} | )";

Json DetailWithStory(const History& history, CheckResult result,
                     const KeysOnDisks& disks = KeysOnDisks("", 0, {}, {})) {
  std::vector<CheckResult> results = {std::move(result)};
  AddStoriesOfWrites(history, disks, &results);
  return results[0].anomalies.at(0).detail;
}

std::string StoryOfStaleRead(const std::string& notation) {
  const History history = ParseNotation(notation);
  return DumpJson(DetailWithStory(history, CheckLinearizable(history, {}))["story"]);
}

TEST(WriteStories, MarkAGuessedLeaderAsAGuess) {
  const auto story = [](const std::string& mark) {
    return StoryOfStaleRead("nemesis: info " + mark + R"( {"node":"n1"} | p0@n1: w1 ok | )" +
                            "nemesis: info " + mark + R"( {"node":"n2"} | p1@n2: r=nil)");
  };
  EXPECT_THAT(story("guessed-leader"),
              testing::AllOf(testing::HasSubstr("to n1, which seemed to lead (a guess)."),
                             testing::HasSubstr("n2 seemed to lead (a guess).")));
  EXPECT_THAT(story("leader"), testing::AllOf(testing::HasSubstr("to n1, the last known leader."),
                                              testing::HasSubstr("n2 was seen to lead.")));
}

std::string StepOfStorm(int round, const std::string& kind, const std::string& node) {
  const Json step = {{"step", kind},
                     {"round", round},
                     {"nodes", Json::array({node})},
                     {"text", kind + " of " + node}};
  return "nemesis: info storm-step " + DumpJson(step) + "\n";
}

TEST(WriteStories, HaveTheRoundOfTheWriteAndCountTheLaterOnes) {
  std::string notation = StepOfStorm(1, "links", "n2") + StepOfStorm(2, "links", "n3") +
                         "p0@n1: w1 ok\n" +
                         R"(nemesis: info storm-crash {"node":"n2","power":true})" + "\n";
  for (int round = 3; round <= 20; ++round) notation += StepOfStorm(round, "links", "n1");
  const std::string story = StoryOfStaleRead(notation + "p1@n2: r=nil");
  for (const char* words : {"Round 2: links of n3", "the write of 1 in round 2",
                            "Round 2: n2 lost power", "11 partitions in rounds 8 to 18", "Round 20",
                            "after 19 partitions and a power loss in rounds 2 to 20 of a storm"}) {
    EXPECT_THAT(story, testing::HasSubstr(words));
  }
  EXPECT_THAT(story, testing::Not(testing::HasSubstr("Round 1:")));
}

TEST(WriteStories, NeverFoldTheFaultsAfterTheLastSignOfTheWrite) {
  for (int seen = 1; seen < 40; ++seen) {
    std::string notation = "p0@n1: w1 ok\n";
    for (int round = 1; round <= 50; ++round) {
      if (round == seen) notation += "p2@n3: r=1\n";
      notation += StepOfStorm(round, round == seen + 5 ? "power-loss" : "hold", "n1");
    }
    const std::string story = StoryOfStaleRead(notation + "p1@n2: r=nil");
    EXPECT_THAT(story, testing::HasSubstr("Round " + std::to_string(seen) + ": hold"));
    EXPECT_THAT(story, testing::HasSubstr("Round " + std::to_string(seen + 5) + ": power-loss"));
    EXPECT_THAT(story, testing::HasSubstr(" holds in rounds "));
  }
}

TEST(WriteStories, DoNotBlameAStormBeforeItsFirstRound) {
  const std::string notation = R"(nemesis: invoke start-storm {"nodes":["n1","n2"]}
      nemesis: info start-storm {"nodes":["n1","n2"],"evidence":{"effective":true}}
      p0@n1: w1 ok
      p1@n2: r=nil
)";
  EXPECT_THAT(StoryOfStaleRead(notation), testing::HasSubstr("after a storm"));
  EXPECT_THAT(StoryOfStaleRead(notation + StepOfStorm(1, "links", "n2")),
              testing::AllOf(testing::HasSubstr("the write of 1 before round 1"),
                             testing::Not(testing::HasSubstr("after a storm"))));
}

TEST(WriteStories, NameAMoveAndNoLeaderOfAnUnknownGroup) {
  const std::string story = StoryOfStaleRead(R"(nemesis: info leader {"node":"n1"}
      nemesis: info group {"name":"g1","members":["n1"],"leader":"n1","source":"declared"}
      p0@n1: w1 ok
      nemesis: info action {"step":"do","node":"n1","succeeded":true,"move":{"from":"g1","to":"g2"}}
      p1@n2: r=nil)");
  EXPECT_THAT(story, testing::HasSubstr("A shard moved from g1 to g2"));
  EXPECT_THAT(story, testing::Not(testing::HasSubstr("leader")));
}

std::string MoveTo(const std::string& group, bool succeeded, int milliseconds) {
  const Json move = {{"step", "do"},
                     {"node", "n1"},
                     {"succeeded", succeeded},
                     {"took-ms", milliseconds},
                     {"move", {{"from", "g1"}, {"to", group}}}};
  return "nemesis: info action " + DumpJson(move) + "\n";
}

TEST(WriteStories, TellTheMoveThatWasUnderWayAndNotARefusedOne) {
  const std::string write = "p0@n1: w1 ok\n+100ms\n", read = "+9ms\np1@n2: r=nil\n";
  const std::string refused = MoveTo("g3", false, 1);
  for (const std::string& notation :
       {write + MoveTo("g2", true, 50) + refused + read,
        write + refused + read + MoveTo("g2", true, 50) + MoveTo("g3", true, 0),
        write + read + MoveTo("g2", true, 50) + MoveTo("g3", false, 20),
        write + refused + MoveTo("g3", true, 5) + read + MoveTo("g2", false, 50)}) {
    EXPECT_THAT(StoryOfStaleRead(notation), testing::AllOf(testing::HasSubstr("from g1 to g2"),
                                                           testing::Not(testing::HasSubstr("g3"))))
        << notation;
  }
}

std::string WholeFault(const std::string& kind, const std::string& node) {
  const Json value = {{"nodes", Json::array({node})}, {"evidence", {{"gone", kind != "clock"}}}};
  return "nemesis: invoke start-" + kind + " {}\nnemesis: info start-" + kind + " " +
         DumpJson(value) + "\nnemesis: invoke stop-" + kind + " {}\nnemesis: info stop-" + kind +
         " {}\n";
}

TEST(WriteStories, HaveTheLastCrashOfEachOfTheirNodesAndFoldTheFaultsOfOthers) {
  Random random(1);
  for (int round = 0; round < 40; ++round) {
    std::string notation;
    size_t elsewhere = 0;
    for (const bool written : {false, true}) {
      for (int64_t left = random.Between(0, 12); left > 0; --left) {
        const char* const kinds[] = {"kill", "power-loss", "clock"};
        const int64_t node = random.Between(1, 4);
        notation += WholeFault(kinds[random.Below(3)], "n" + std::to_string(node));
        elsewhere += written && node > 2;
      }
      notation += written ? "p1@n2: r=nil" : "p0@n1: w1 ok\n";
    }
    const History history = ParseNotation(notation);
    const Json story = DetailWithStory(history, CheckLinearizable(history, {}))["story"];
    std::set<int64_t> told;
    for (const Json& step : story["steps"]) {
      if (step["kind"] == "fault") told.insert(step["time"].get<int64_t>());
      EXPECT_THAT(DumpJson(step["nodes"]), testing::Not(testing::ContainsRegex("n3|n4")));
    }
    for (const Times operation : history.times()) {
      std::map<std::string, int64_t> last;
      for (const FaultSpan& fault : FaultSpans(history)) {
        if (fault.fault != "clock" && fault.nodes[0] < "n3" && fault.asked.time < operation.call)
          last[fault.nodes[0]] = fault.asked.time;
      }
      for (const auto& [node, time] : last) EXPECT_TRUE(told.contains(time)) << notation;
    }
    const std::string fold = "… " + std::to_string(elsewhere) + " fault";
    EXPECT_EQ(DumpJson(story).contains(fold), elsewhere > 0) << notation;
  }
}

TEST(WriteStories, HaveAnEarlierPowerLossOfTheLeaderInAStorm) {
  const std::string story = StoryOfStaleRead(
      StepOfStorm(1, "links", "n2") + R"(nemesis: info storm-crash {"node":"n3","power":true})" +
      "\n" + StepOfStorm(2, "leader", "n3") + "p0@n1: w1 ok | p1@n2: r=nil");
  EXPECT_THAT(story, testing::HasSubstr("Round 1: n3 lost power"));
}

TEST(WriteStories, TellTheFaultAndTheLeadersOfTheLogThatLostARecord) {
  const History history = ParseNotation(std::string(R"(
      nemesis: info group {"name":"k","members":["n1","n2"],"leader":"n1","source":"declared"}
      nemesis: info group {"name":"j","members":["n3"],"leader":"n3","source":"declared"}
      p0: k.send(5)=[0,5] | p1: k.poll(0)=[[0,5]]
      nemesis: invoke start-pause {} | nemesis: info start-pause {}
      nemesis: info group {"name":"k","members":["n1","n2"],"leader":"n2","source":"declared"}
      p0: k.send(6)=[0,6]
      nemesis: invoke start-kill {} | nemesis: info start-kill {})") +
                                        kBeforeFinalReads + "p1: k.poll(0)=[[0,6]]");
  Json story = DetailWithStory(history, RunChecker(*FindChecker("log"), history, {}))["story"];
  EXPECT_EQ(story["headline"],
            "The record was polled, and then vanished. Another record got its offset.");
  EXPECT_THAT(story.value("brief", ""),
              testing::EndsWith(
                  "Record 5 went missing after a pause, when n2 had replaced the leader n1."));
}

TEST(WriteStories, DoNotCallALagPermanent) {
  const std::string fault = R"(nemesis: invoke start-pause {} | nemesis: info start-pause {}
      p0@n1: w1 ok | +5000ms | nemesis: invoke stop-pause {} | nemesis: info stop-pause {})";
  EXPECT_THAT(
      StoryOfStaleRead(fault + kBeforeFinalReads + "p1@n3: r=nil | p0@n1: r=1"),
      testing::HasSubstr("The read was behind: n1 ended with 1. n3 may only lag, because its "
                         "last read came 2 ms after the last fault had ended."));
  EXPECT_THAT(StoryOfStaleRead(fault + kBeforeFinalReads + "p1@n3: r=nil"),
              testing::HasSubstr("n3 may only lag"));
}

TEST(WriteStories, TellOfARestartBeforeTheLastRead) {
  EXPECT_THAT(StoryOfStaleRead(R"(p0@n1: w1 ok | nemesis: invoke start-kill {}
      nemesis: info start-kill {"nodes":["n1"],"evidence":{"gone":true}} | p1@n2: r=nil
      nemesis: invoke stop-kill {} | nemesis: info stop-kill {} | p0@n1: r=1)"),
              testing::ContainsRegex("missed it.*kill ended, and n1 restarted.*n1 saw 1"));
}

TEST(WriteStories, DoNotBlameANodeThatHasCaughtUp) {
  EXPECT_THAT(StoryOfStaleRead(std::string("p0@n1: w1 ok") + kBeforeFinalReads +
                               "+6000ms | p1@n3: r=nil | p2@n2: r=nil | p2@n2: r=1"),
              testing::HasSubstr("The last read on n3 still missed the write"));
}

TEST(WriteStories, AreToldOfALostKeyWhoseIdStaysAsItWas) {
  const History history = ParseNotation(std::string("p0@n1: w1 ok | p0@n1: r=1 | p1@n2: r=nil") +
                                        kBeforeFinalReads + "p1@n2: r=nil");
  CheckResult lost;
  Anomaly& anomaly = lost.anomalies.emplace_back();
  anomaly.name = "lost";
  anomaly.operations = {0, 3};
  const Json detail = DetailWithStory(history, lost);
  EXPECT_EQ(detail["story"]["headline"], "The write was seen, and then vanished.");
  EXPECT_THAT(DumpJson(detail), testing::ContainsRegex("n2 missed it.*n2 still returned"));
  EXPECT_FALSE(detail.contains("needs"));
}

TEST(WriteStories, SayThatAnOpenWriteSeemsToHaveHappenedTwice) {
  const std::string replaced = "p0@n1: w1 | p1@n2: r=1 | p1@n2: w2 ok | ";
  for (const char* rest : {"p0: ok | p1@n2: r=1", "p1@n2: r=2 | p1@n2: r=1 | p0: info"}) {
    EXPECT_THAT(StoryOfStaleRead(replaced + rest),
                testing::ContainsRegex("write of 1 seems to have happened twice.*"
                                       "sent the write of 1.*saw 1.*sent the write of 2"));
  }
}

TEST(WriteStories, TellOfAReadThatWasBehindIfThatFitsAsWellAsARepeat) {
  const std::string open = "p0@n1: w1 | p1@n2: r=1 | ";
  const std::string pause = R"(nemesis: info start-pause {"nodes":["n1"]} | )";
  const std::string rest = "p1@n2: w2 ok | p0: ok | p2@n1: r=1 | p1@n2: w3 ok | p2@n1: r=3";
  for (const std::string& history :
       {open + rest, open + pause + "p1@n2: w2 ok | p1@n2: r=1 | p0: ok"}) {
    EXPECT_THAT(
        StoryOfStaleRead(history),
        testing::HasSubstr("The read was behind, or else the write of 1 took effect again"));
  }
}

TEST(WriteStories, DoNotDateAChangeOfLeaderByALateQuestion) {
  EXPECT_THAT(StoryOfStaleRead(std::string(R"(nemesis: info leader {"node":"n1"} | p0@n1: w1 ok
      nemesis: info phase {"phase":"heal"} | +9000ms | nemesis: info leader {"node":"n2"})") +
                               kBeforeFinalReads + "p1@n2: r=nil"),
              testing::HasSubstr("n2 was seen to lead. It may have led for up to 9"));
}

TEST(WriteStories, SeeNoRepeatIfTheWriteWasOverOrTheNewerValueComesBack) {
  for (const char* history : {"p0: w1 ok | p1: r=1 | p1: w2 ok | p1: r=1",
                              "p0: w1 | p1: r=1 | p1: w2 ok | p0: ok | p1: r=1 | p1: r=2"}) {
    EXPECT_THAT(StoryOfStaleRead(history), testing::Not(testing::HasSubstr("twice")));
  }
}

/// Ten writes, each with these steps on n1 before its acknowledgement.
KeysOnDisks DisksWithSteps(const std::vector<std::pair<char, const char*>>& steps, int nodes = 1,
                           const KeysOnDisks::NodesByRole& roles = {}) {
  std::ostringstream lines;
  FollowedWrites writes;
  int64_t time = 0;
  for (uint32_t i = 0; i < 10; ++i) {
    for (const auto& [step, file] : steps)
      lines << ++time << ' ' << step << ' ' << (step == 'o' ? 0 : i + 1) << ' ' << file << '\n';
    writes[i + 1] = {i, ++time};
  }
  const TemporaryDirectory run;
  run.Write("nodes/n1/keys.txt", lines.str());
  return {run, nodes, roles, writes};
}

TEST(WriteStories, DoNotJoinTheStepsOfTwoFiles) {
  const History history = ParseNotation("p0@n1: w1 ok | p0@n1: r=nil");
  const auto story = [&history](const KeysOnDisks& disks) {
    return DumpJson(DetailWithStory(history, CheckLinearizable(history, {}), disks));
  };
  EXPECT_THAT(story(DisksWithSteps({{'w', "log"}, {'w', "wal"}, {'s', "wal"}, {'l', "log"}})),
              testing::ContainsRegex("`log`, without a sync.*`wal`, and synced.*from `log` on n1"));
  EXPECT_THAT(story(DisksWithSteps({{'w', "log"}, {'s', "wal"}})),
              testing::ContainsRegex("`log`, without a sync.*n1 synced it in `wal`"));
}

std::string DurabilityOfSteps(const std::vector<std::pair<char, const char*>>& steps) {
  return DisksWithSteps(steps).Durability().value_or(CheckResult()).reason;
}

TEST(KeysOnDisks, ALogSaysNothingOfAJournalThatHidesTheKeys) {
  EXPECT_EQ(DurabilityOfSteps({{'w', "log"}, {'o', "wal"}}), "");
  EXPECT_THAT(DurabilityOfSteps({{'w', "log"}}), testing::ContainsRegex("0 of 1 node.*in `log`"));
}

TEST(KeysOnDisks, ARoleThatStoresNoKeyIsNoPartOfTheMajority) {
  const auto warns = [](const KeysOnDisks::NodesByRole& roles) {
    const auto result = DisksWithSteps({{'s', "wal"}}, 2, roles).Durability();
    return result.value_or(CheckResult()).data.contains("warning");
  };
  EXPECT_FALSE(warns({{"server", {"n1"}}, {"coordinator", {"n2"}}}));
  EXPECT_TRUE(warns({{"server", {"n1", "n2"}}}));
}

TEST(KeysOnDisks, WarnOfWritesThatNoMajorityHadSynced) {
  const auto warns = [](char step) {
    return DisksWithSteps({{step, "wal"}})
        .Durability()
        .value_or(CheckResult())
        .data.contains("warning");
  };
  EXPECT_TRUE(warns('w'));
  EXPECT_FALSE(warns('s'));
}

TEST(KeysOnDisks, ANodeCountsOnceHoweverManyFilesItSyncs) {
  EXPECT_THAT(DurabilityOfSteps({{'s', "wal"}, {'s', "table"}, {'o', "term"}}),
              testing::HasSubstr("usually 1 of 1 node"));
}

}  // namespace
}  // namespace cleave
