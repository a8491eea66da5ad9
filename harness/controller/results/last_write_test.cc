// Tests what is told of a divergence that the final reads have found.
#include <gmock/gmock.h>

#include "harness/controller/results/run_results.h"
#include "harness/history/notation.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

TEST(DivergedFinalReads, AreNoWritesAndNoAuditAndPointToTheLastWrite) {
  TestRecord test;
  test.options.consistency = "eventual";
  test.options.nodes = 2;
  test.options.recovery_time = 1;
  const RecordedRun run = {"", ParseNotation(R"(p0@n1: k.w1 ok | p0@n1: k.w2 ok
      nemesis: info start-kill {} | nemesis: info stop-kill {}
      nemesis: info start-pause {} | nemesis: info stop-pause {}
      nemesis: info phase {"phase":"final"} | +60000ms | p0@n1: k.r=2 | p1@n2: k.r=1)"),
                           test, Json()};
  Judges judges = JudgesOf(run);
  judges.checkers.resize(1);
  const Json results = ResultsJson(JudgeAndSummarize(run, judges), run.history);
  const FirstViolation first =
      FirstViolationOf({"", run.history, test, nullptr, JudgementFromJson(results, run.history)})
          .value_or(FirstViolation());
  EXPECT_THAT(first.what, testing::MatchesRegex("n2 answered `[^`]*`"));
  EXPECT_THAT(first.anomaly.explanation,
              testing::ContainsRegex("last change of the key was `write .*2` on n1"));
  EXPECT_EQ(At(At(first.anomaly.detail, "needs"), "near"), Json::array({"kill", "pause"}));
}

}  // namespace
}  // namespace cleave
