// Tests when the nodes are asked for their facts.
#include "targets/described/facts/fact_source.h"

#include <gtest/gtest.h>

#include <chrono>

namespace cleave {
namespace {

/// In milliseconds, for a source that is asked every 100 ms.
int64_t QuestionAfter(int64_t now, int64_t took) {
  using std::chrono::milliseconds;
  const std::chrono::steady_clock::time_point end{milliseconds(now)};
  return FactSource().NextQuestion(end, milliseconds(took)).time_since_epoch() / milliseconds(1);
}

TEST(NextQuestion, QuickNodesAreAskedAtTheNextMoment) {
  EXPECT_EQ(QuestionAfter(1000, 0), 1100);
  EXPECT_EQ(QuestionAfter(1001, 1), 1100);
  EXPECT_EQ(QuestionAfter(1004, 4), 1100);
}

TEST(NextQuestion, SlowNodesMeetAlthoughTheirAnswersTakeDifferentTimes) {
  EXPECT_EQ(QuestionAfter(821, 21), 1200);
  EXPECT_EQ(QuestionAfter(827, 27), 1200);
}

TEST(NextQuestion, ASlowerNodeIsAskedAtAMomentOfTheQuickerOnes) {
  EXPECT_EQ(QuestionAfter(845, 45), 1600);
  EXPECT_EQ(QuestionAfter(1221, 21), 1600);
}

TEST(NextQuestion, NoNodeRestsMuchLongerThanFiveSeconds) {
  EXPECT_EQ(QuestionAfter(32'000, 30'000), 38'400);
}

}  // namespace
}  // namespace cleave
