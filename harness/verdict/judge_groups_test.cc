// What a verdict says of replica groups, and of a storm without a round.
#include "harness/verdict/judge_groups.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "harness/verdict/judge_storm.h"

namespace cleave {
namespace {

CheckResult ResultAfterFault(std::optional<CheckResult> (*judge)(const RunFacts&),
                             const std::string& fault, const std::string& start,
                             const std::string& evidence) {
  const std::string text =
      R"(nemesis: info group {"name":"g1","members":["n1","n2","n3"],"leader":"n1"}
         nemesis: info group {"name":"g2","members":["n3","n4","n5"],"leader":"n4"}
         nemesis: invoke start-)" +
      fault + " " + start + "\nnemesis: info start-" + fault + " " + start +
      "\np0: w1 ok\nnemesis: invoke stop-" + fault + " null\nnemesis: info stop-" + fault +
      R"( {"evidence":{"effective":true,"healed":true)" + evidence + "}}";
  const TestRecord test;
  const RecordedRun run = {"", ParseNotation(text), test, Json()};
  return judge({run, test, Judges(), Judgement()}).value_or(CheckResult());
}

TEST(GroupsOfRun, AGroupWhoseLeaderWasNeverStruckIsNotChecked) {
  EXPECT_EQ(ResultAfterFault(JudgeGroups, "kill", R"({"nodes":["n1","n3"]})", "").reason,
            "2 replica groups; g1 had 1 turn; not checked: failovers of g2 (no fault gave it a "
            "turn)");
}

TEST(GroupsOfRun, EachRoundOfAStormIsATurn) {
  const CheckResult result = ResultAfterFault(JudgeGroups, "storm", R"({"shape":"leaders"})",
                                              R"(,"rounds-by-group":{"g1":5,"g2":2})");
  EXPECT_EQ(result.reason, "2 replica groups; g1 had 5 turns, g2 had 2 turns");
}

TEST(MovesOfRun, ATurnCountsOnlyIfItsFaultTookEffect) {
  const auto round = [](const std::string& turn, const std::string& effective) {
    return R"(nemesis: invoke start-kill {"nodes":["n1"]}
              nemesis: info start-kill {"nodes":["n1"]}
              nemesis: info sequence {"move-turn":")" +
           turn + R"("}
              nemesis: info sequence {"played":"strike-moves"}
              nemesis: invoke stop-kill null
              nemesis: info stop-kill {"evidence":{"healed":true,"effective":)" +
           effective + "}}\n";
  };
  const std::string text =
      round("kill source leader early", "true") + round("kill source leader late", "false");
  const TestRecord test;
  const RecordedRun run = {"", ParseNotation(text), test, Json()};
  const CheckResult result =
      JudgeSequences({run, test, Judges(), Judgement()}).value_or(CheckResult());
  EXPECT_EQ(result.reason,
            "strike-moves: the store refused its requests in 2 of 2 rounds; 50 of 51 strikes at "
            "moves got no turn: kill source leader midway, kill source leader late, mute "
            "destination group early, and 47 more in results.json");
  EXPECT_EQ(result.data.at("no-turn").size(), 50U);
}

TEST(MajoritiesOfRun, AStormWithoutAServedRoundIsVacuous) {
  const auto verdict = [](const std::string& evidence) {
    return ResultAfterFault(JudgeMajorities, "storm", R"({"shape":"leaders"})", evidence).verdict;
  };
  EXPECT_EQ(verdict(R"(,"rounds":2,"served":0)"), Verdict::kVacuous);
  EXPECT_EQ(verdict(R"(,"rounds":2,"served":1)"), Verdict::kValid);
}

}  // namespace
}  // namespace cleave
