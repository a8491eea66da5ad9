// Tests the sentences of a write's story.
#include "harness/controller/judge/write_story.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/register/linearizable.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

constexpr char kBeforeFinalReads[] = R"( | nemesis: info phase {"phase":"final"} | )";

Json DetailWithStory(const History& history, CheckResult result) {
  std::vector<CheckResult> results = {std::move(result)};
  AddStoriesOfWrites(history, KeysOnDisks("", 0, {}), &results);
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

TEST(WriteStories, SayHowSoonTheLastReadOfALaggingNodeCame) {
  const std::string fault = R"(nemesis: invoke start-pause {} | nemesis: info start-pause {}
      p0@n1: w1 ok | +5000ms | nemesis: invoke stop-pause {} | nemesis: info stop-pause {})";
  EXPECT_THAT(StoryOfStaleRead(fault + kBeforeFinalReads + "p1@n3: r=nil | p0@n1: r=1"),
              testing::HasSubstr("The last read on n3 still missed the write, 2 ms after the last "
                                 "fault had ended. The last read on n1 returned 1."));
}

TEST(WriteStories, TellOfARestartBeforeTheLastRead) {
  EXPECT_THAT(StoryOfStaleRead(R"(p0@n1: w1 ok | nemesis: invoke start-kill {}
      nemesis: info start-kill {"nodes":["n1"],"evidence":{"gone":true}} | p1@n2: r=nil
      nemesis: invoke stop-kill {} | nemesis: info stop-kill {} | p0@n1: r=1)"),
              testing::ContainsRegex("missed it.*kill ended, and n1 restarted.*n1 saw 1"));
}

TEST(WriteStories, DoNotBlameANodeThatHasCaughtUp) {
  EXPECT_THAT(StoryOfStaleRead(std::string("p0@n1: w1 ok") + kBeforeFinalReads +
                               "p1@n3: r=nil | p2@n2: r=nil | p2@n2: r=1"),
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

}  // namespace
}  // namespace cleave
