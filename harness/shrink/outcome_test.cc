// Tests what the result of shrinking is called.
#include "harness/shrink/outcome.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

/// For a result that has failed in one of three runs of the search.
Json ResultWithFreshRuns(int failed, int runs) {
  Original original;
  original.result.anomalies = {{"stale", "stale read", ""}};
  ShrinkOutcome outcome{original, "out", [](const std::string& text) { return text; }, {}};
  ShrinkStep& step = outcome.trail.steps.emplace_back();
  step.scenario.schedule.nodes = 3;
  step.tally.failed = 1;
  step.tally.runs = 3;
  outcome.fresh.failed = failed;
  outcome.fresh.runs = runs;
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

TEST(ShrinkOutcome, ItsRowExpectsEveryNameThatTheFailureHad) {
  EXPECT_EQ(DumpJson(ResultWithFreshRuns(2, 2)["row"]["expect"]),
            R"(["stale","incomparable-reads"])");
}

}  // namespace
}  // namespace cleave
