// Tests what the result of shrinking is called.
#include "harness/commands/shrink/outcome.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

/// For a result that has failed in one of three runs of the search.
Json ResultWithFreshRuns(int failed, int runs, int nodes_before = 5) {
  Original original;
  original.as_run.schedule.nodes = nodes_before;
  original.result.anomalies = {{"stale", "stale read", ""}};
  ShrinkOutcome outcome{original, "out", [](const std::string& text) { return text; }, {}};
  ShrinkStep& step = outcome.trail.steps.emplace_back();
  step.scenario.schedule.nodes = 3;
  step.tally.failed = 1;
  step.tally.runs = 3;
  outcome.fresh.failed = failed;
  outcome.fresh.runs = runs;
  outcome.fresh.seconds = 2 * runs;
  outcome.trail.original_time_to_fail = 4;
  outcome.runs = 3 + runs;
  outcome.names = {"stale", "incomparable-reads"};
  return ShrinkJson(outcome);
}

TEST(ShrinkOutcome, AResultThatNeverFailedAgainIsNotCalledShrunk) {
  for (const int runs : {0, 2}) {
    const Json result = ResultWithFreshRuns(0, runs);
    EXPECT_EQ(result["status"], "unconfirmed");
    EXPECT_THAT(result["summary"].get<std::string>(), testing::StartsWith("Not shrunk"));
  }
  EXPECT_EQ(ResultWithFreshRuns(1, 2)["status"], "shrunk");
}

TEST(ShrinkOutcome, OnlyASmallerResultIsCalledShrunk) {
  EXPECT_THAT(ResultWithFreshRuns(2, 2)["summary"].get<std::string>(),
              testing::StartsWith("Shrunk \"stale\" to no faults, 3 nodes"));
  EXPECT_THAT(ResultWithFreshRuns(2, 2, 3)["summary"].get<std::string>(),
              testing::StartsWith("Nothing could be removed. \"stale\" came back with"));
}

TEST(ShrinkOutcome, ItSaysWhetherTheResultFailsSooner) {
  EXPECT_THAT(ResultWithFreshRuns(2, 2)["summary"].get<std::string>(),
              testing::EndsWith("It fails after 2 s on average, and the original after 4 s."));
  EXPECT_THAT(ResultWithFreshRuns(1, 2)["summary"].get<std::string>(),
              testing::EndsWith("4 s on average, which is no sooner than the original (4 s)."));
}

TEST(ShrinkOutcome, AStormThatWasReplacedCountsAsItsRounds) {
  Original original;
  original.as_run.schedule = {3, {{0, "start-storm", {{"shape", "leaders"}}}}};
  original.rounds.resize(17);
  original.result.anomalies = {{"stale", "stale read", ""}};
  ShrinkOutcome outcome{original, "out", [](const std::string& text) { return text; }, {}};
  Scenario& result = outcome.trail.steps.emplace_back().scenario;
  result = original.as_run;
  EXPECT_EQ(ShrinkJson(outcome)["before"]["faults"], 1);
  result.schedule.faults[0] = {0, "start-partition", {{"shape", "leader"}}};
  EXPECT_EQ(ShrinkJson(outcome)["before"]["faults"], 17);
}

TEST(ShrinkOutcome, ItsRowExpectsEveryNameThatTheFailureHad) {
  EXPECT_EQ(DumpJson(ResultWithFreshRuns(2, 2)["row"]["expect"]),
            R"(["stale","incomparable-reads"])");
}

}  // namespace
}  // namespace cleave
