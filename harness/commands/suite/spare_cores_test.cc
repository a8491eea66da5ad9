// Tests how many runs a search makes at once.
#include "harness/commands/suite/spare_cores.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

/// The level after so many seconds on two cores, if each run needs `cores`.
size_t LevelAfter(int seconds, double cores, JobLevel* level) {
  for (int i = 0; i < seconds; ++i) {
    const double used = cores * static_cast<double>(level->jobs());
    level->TakeIdleCores(std::max(0.0, 2 - used), level->jobs());
  }
  return level->jobs();
}

TEST(JobLevel, ItFillsTheCoresAndFallsWhenRunsGetHeavier) {
  JobLevel level(10);
  EXPECT_EQ(LevelAfter(20, 0.3, &level), 6U);
  EXPECT_EQ(LevelAfter(20, 0.9, &level), 2U);
  EXPECT_EQ(LevelAfter(20, 0.01, &level), 10U);
  EXPECT_EQ(LevelAfter(60, 5, &level), 2U);
}

TEST(JobLevel, ItDoesNotRiseWhileTheRunsAreFewer) {
  JobLevel level(10);
  for (int i = 0; i < 20; ++i) level.TakeIdleCores(2, 1);
  EXPECT_EQ(level.jobs(), 2U);
}

TEST(JobLevel, RunsThatSufferTogetherLowerItOnceAndForAWhile) {
  JobLevel level(8);
  ASSERT_EQ(LevelAfter(20, 0.1, &level), 8U);
  NightRun slow;
  slow.first.p50 = 400;
  level.Take(slow);
  level.Take(slow);
  EXPECT_EQ(LevelAfter(5, 0.1, &level), 6U);
  EXPECT_EQ(LevelAfter(10, 0.1, &level), 8U);
}

TEST(JobLevel, OnABusyMachineOnlyARunThatSuffersLowersItToOne) {
  JobLevel level(8);
  ASSERT_EQ(LevelAfter(20, 5, &level), 2U);
  NightRun slow;
  slow.first.p50 = 400;
  level.Take(slow);
  EXPECT_EQ(LevelAfter(5, 5, &level), 1U);
}

TEST(JobLevel, AStormIsSlowByDesignAndDoesNotLowerIt) {
  JobLevel level(8);
  ASSERT_EQ(LevelAfter(20, 0.1, &level), 8U);
  NightRun storm;
  storm.first.p50 = 400;
  storm.explored.covered = {"fault=kill", "fault=storm"};
  level.Take(storm);
  EXPECT_EQ(level.jobs(), 8U);
  storm.first.judgement = {Verdict::kVacuous};
  level.Take(storm);
  EXPECT_EQ(level.jobs(), 6U);
}

TEST(JobLevel, ARunThatWaitsForAStuckNodeHoldsUpNoOther) {
  const RunningJob audited = {.seconds_after = 3}, stuck = {.seconds_after = 30};
  const RunningJob repeated = {.alone = true}, stuck_again = {.alone = true, .seconds_after = 30};
  EXPECT_EQ(WorkingJobs(std::vector{audited, stuck}), 1U);
  EXPECT_FALSE(IsReserved(std::vector{audited, stuck}));
  EXPECT_TRUE(IsReserved(std::vector{stuck, repeated}));
  EXPECT_FALSE(IsReserved(std::vector{stuck, stuck_again}));
  EXPECT_TRUE(IsReserved(std::vector{stuck_again, audited}));
}

}  // namespace
}  // namespace cleave
