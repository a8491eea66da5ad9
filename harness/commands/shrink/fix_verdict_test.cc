// The chances in these tests are ratios of binomial coefficients.
#include "harness/commands/shrink/fix_verdict.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>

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

/// Plays a comparison in which a failure ends its run sooner. `end` gets whether the build is new.
FixComparison Played(FixComparison comparison, const std::function<TrialEnd(bool)>& end) {
  std::multimap<int, std::pair<FixComparison::Build*, TrialEnd>> running;
  for (int now = 0;; running.erase(running.begin())) {
    while (FixComparison::Build* build = comparison.Next()) {
      const TrialEnd result = end(build == &comparison.new_build);
      running.insert({now + (result == kFailed ? 1 : 5), {build, result}});
      ++build->running;
    }
    if (running.empty() || comparison.Settled()) return comparison;
    const auto [build, result] = running.begin()->second;
    now = running.begin()->first;
    --build->running;
    ++build->ends[result];
  }
}

double ShareCalledFixed(double old_rate, double new_rate, size_t jobs) {
  constexpr int kComparisons = 2000;
  Random random(jobs);
  const auto end = [&](bool is_new) {
    return random.Chance(is_new ? new_rate : old_rate) ? kFailed : kValid;
  };
  int fixed = 0;
  for (int i = 0; i < kComparisons; ++i) {
    fixed += Played({.jobs = jobs}, end).Verdict().answer == FixVerdict::kFixed;
  }
  return static_cast<double>(fixed) / kComparisons;
}

TEST(JudgeFix, BothBuildsShareTheJobsAndTheNewOneBegins) {
  FixComparison comparison{.jobs = 5};
  EXPECT_EQ(comparison.Next(), &comparison.new_build);
  while (FixComparison::Build* build = comparison.Next()) ++build->running;
  EXPECT_EQ(comparison.new_build.running, 3U);
  EXPECT_EQ(comparison.old_build.running, 2U);
}

TEST(JudgeFix, AnUndecidedRunIsRepeated) {
  for (const size_t runs : {0, 5}) {
    int new_runs = 0;
    const FixComparison played = Played({runs, 2}, [&](bool is_new) {
      return !is_new ? kFailed : ++new_runs == 1 ? kUndecided : kValid;
    });
    EXPECT_EQ(played.Verdict().Word(), "fixed");
    EXPECT_EQ(played.old_build.ends, (ReplayEnds{{kFailed, 5}}));
    EXPECT_EQ(played.new_build.ends, (ReplayEnds{{kValid, 5}, {kUndecided, 1}}));
  }
}

TEST(JudgeFix, TheBriefTestEndsOnlyIfTheOldBuildMostlyPassesIt) {
  const auto brief_runs = [](int misses) {
    const auto end = [&misses](bool is_new) { return is_new || misses-- > 0 ? kValid : kFailed; };
    return Played({}, end).brief_runs;
  };
  EXPECT_EQ(brief_runs(2), SIZE_MAX);
  EXPECT_EQ(brief_runs(3), 3U);
}

TEST(JudgeFix, ABuildThatNeverServesEndsTheComparison) {
  const FixComparison played =
      Played({}, [](bool is_new) { return is_new ? kUndecided : kFailed; });
  EXPECT_THAT(played.Verdict().reason, testing::StartsWith("6 runs of the new build had no verd"));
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

TEST(JudgeFix, RunsWithoutTheFailoverOfTheFailuresProveNoFix) {
  const std::vector<RunReach> with(5, RunReach{{{RunCondition::kFailover}}}), without(5);
  FixComparison comparison{.old_build = {Failing(5, 5)}, .new_build = {Failing(0, 5)}};
  comparison.Discount(with, with);
  EXPECT_EQ(comparison.Verdict().Word(), "fixed");
  comparison.Discount(with, without);
  EXPECT_EQ(comparison.Verdict().Word(), "cannot tell");
  EXPECT_THAT(comparison.Verdict().reason, EndsWith("lacked a failover"));
}

TEST(JudgeFix, OneFailureOfTheNewBuildIsEnough) {
  EXPECT_EQ(JudgeFix(Failing(100, 100), Failing(1, 100)).Word(), "still fails");
  EXPECT_EQ(JudgeFix(Failing(0, 10), {{kOther, 1}, {kValid, 9}}).Word(), "still fails");
}

TEST(JudgeFix, RunsWithoutAVerdictProveNoFix) {
  EXPECT_EQ(JudgeFix(Failing(10, 10), {{kError, 1}, {kValid, 9}}).Word(), "cannot tell");
  EXPECT_EQ(JudgeFix(Failing(10, 10), {{kUndecided, 10}, {kValid, 9}}).Word(), "cannot tell");
  EXPECT_EQ(JudgeFixSoFar(Failing(5, 5), {{kUndecided, 1}, {kValid, 4}}).Word(), "cannot tell");
  EXPECT_EQ(JudgeFix(Failing(10, 10), {}).Word(), "cannot tell");
  EXPECT_EQ(JudgeFix({{kOther, 10}}, Failing(0, 10)).Word(), "cannot tell");
}

}  // namespace
}  // namespace cleave
