// The chances in these tests are ratios of binomial coefficients.
#include "harness/shrink/fix_verdict.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/random.h"

namespace cleave {
namespace {

using enum TrialEnd;
using ::testing::EndsWith;

ReplayEnds Failing(size_t failed, size_t runs) {
  return {{kFailed, failed}, {kValid, runs - failed}};
}

TEST(JudgeFix, AFixNeedsADifferenceThatLuckHardlyExplains) {
  EXPECT_EQ(JudgeFix(Failing(4, 10), Failing(0, 10)).Word(), "fixed");
  EXPECT_THAT(JudgeFix(Failing(4, 4), Failing(0, 4)).reason, EndsWith("1 in 70"));
  EXPECT_THAT(JudgeFix(Failing(10, 10), Failing(0, 10)).reason, EndsWith("1 in 184,756"));
  EXPECT_EQ(JudgeFix(Failing(3, 3), Failing(0, 3)).Word(), "fixed");
  EXPECT_EQ(JudgeFix(Failing(2, 2), Failing(0, 2)).Word(), "cannot tell");
  EXPECT_EQ(JudgeFix(Failing(3, 10), Failing(0, 10)).Word(), "cannot tell");
}

TEST(JudgeFix, ARareFailureNeedsMoreRuns) {
  EXPECT_EQ(JudgeFix(Failing(2, 10), Failing(0, 10)).runs_needed, 40U);
  EXPECT_EQ(JudgeFix(Failing(8, 40), Failing(0, 40)).Word(), "fixed");
  EXPECT_EQ(JudgeFix(Failing(0, 10), Failing(0, 10)).runs_needed, 88U);
}

TEST(JudgeFix, TooFewRunsAreNotCalledARareFailure) {
  EXPECT_THAT(JudgeFix(Failing(3, 3), Failing(0, 2)).reason, testing::HasSubstr("too few runs"));
  EXPECT_THAT(JudgeFix(Failing(2, 10), Failing(0, 10)).reason, testing::HasSubstr("too rarely"));
}

/// The share of comparisons that end with "fixed", if each stops as soon as it can.
double ShareCalledFixed(double old_rate, double new_rate, size_t jobs) {
  constexpr int kComparisons = 2000;
  Random random(jobs);
  int fixed = 0;
  for (int i = 0; i < kComparisons; ++i) {
    ReplayEnds old_build, new_build;
    FixVerdict verdict = {.reason = "", .runs_needed = 1};
    while (verdict.runs_needed > 0) {
      for (size_t run = 0; run < jobs; ++run) {
        ++old_build[random.Chance(old_rate) ? kFailed : kValid];
        ++new_build[random.Chance(new_rate) ? kFailed : kValid];
      }
      verdict = JudgeFixSoFar(old_build, new_build);
    }
    fixed += verdict.answer == FixVerdict::kFixed;
  }
  return static_cast<double>(fixed) / kComparisons;
}

TEST(JudgeFix, StoppingEarlyHardlyEverCallsAnUnchangedBuildFixed) {
  double most = 0;
  for (const double rate : {0.05, 0.1, 0.2, 0.5, 0.9}) {
    for (const size_t jobs : {1, 4}) most = std::max(most, ShareCalledFixed(rate, rate, jobs));
  }
  RecordProperty("most", std::to_string(most));
  EXPECT_LE(most, 0.05);
  EXPECT_EQ(ShareCalledFixed(0.2, 0, 4), 1);
}

TEST(JudgeFix, ATurnThatOnlyTheOldBuildHasFinishedSettlesNothing) {
  EXPECT_EQ(JudgeFixSoFar(Failing(5, 5), Failing(0, 5)).Word(), "fixed");
  EXPECT_EQ(JudgeFixSoFar(Failing(8, 8), Failing(0, 4)).Word(), "cannot tell");
  EXPECT_EQ(JudgeFixSoFar(Failing(4, 4), Failing(0, 4)).Word(), "cannot tell");
}

TEST(JudgeFix, OneFailureOfTheNewBuildIsEnough) {
  EXPECT_EQ(JudgeFix(Failing(100, 100), Failing(1, 100)).Word(), "still fails");
  EXPECT_EQ(JudgeFix(Failing(0, 10), {{kOther, 1}, {kValid, 9}}).Word(), "still fails");
}

TEST(JudgeFix, RunsWithoutAVerdictProveNoFix) {
  for (const TrialEnd end : {kUndecided, kError}) {
    EXPECT_EQ(JudgeFix(Failing(10, 10), {{end, 1}, {kValid, 9}}).Word(), "cannot tell");
  }
  EXPECT_EQ(JudgeFix(Failing(10, 10), {}).Word(), "cannot tell");
  EXPECT_EQ(JudgeFix({{kOther, 10}}, Failing(0, 10)).Word(), "cannot tell");
}

}  // namespace
}  // namespace cleave
