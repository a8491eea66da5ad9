// Tests how a storm divides its time between the rounds with and without a crash.
#include "nemesis/leaders/crash_share.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

/// Of 100 rounds, all but the first three want a crash.
int RoundsWithCrash(int seconds_without, int seconds_with) {
  CrashShare share;
  int crashes = 0;
  for (int round = 0; round < 100; ++round) {
    const bool crashed = round >= 3 && !share.IsUsedUp();
    share.AddRound(std::chrono::seconds(crashed ? seconds_with : seconds_without), crashed);
    crashes += crashed ? 1 : 0;
  }
  return crashes;
}

TEST(CrashShare, SlowStartsGetHalfOfTheTime) { EXPECT_EQ(RoundsWithCrash(1, 20), 5); }

TEST(CrashShare, AStoreWhoseStartIsQuickOrLikeItsElectionKeepsAllCrashes) {
  EXPECT_EQ(RoundsWithCrash(1, 8), 97);
  EXPECT_EQ(RoundsWithCrash(10, 30), 97);
}

}  // namespace
}  // namespace cleave
