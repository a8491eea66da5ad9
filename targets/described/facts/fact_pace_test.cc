// Tests how long a source of facts is left alone.
#include "targets/described/facts/fact_pace.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

/// How often a node is asked within a minute, if it gives this answer at once.
int QuestionsInAMinute(const FactSource& source, bool running, ProbeAnswer::Kind answer) {
  FactPace pace(source, running);
  int questions = 0;
  FactPace::Clock::time_point now;
  for (; pace.Asks("n1") && now.time_since_epoch() < std::chrono::minutes(1); ++questions) {
    now = pace.Take("n1", answer, now, {});
  }
  return questions;
}

TEST(FactPaces, ATimeoutGetsTheLongestRest) {
  EXPECT_EQ(QuestionsInAMinute({}, true, ProbeAnswer::kYes), 600);
  EXPECT_EQ(QuestionsInAMinute({}, true, ProbeAnswer::kLate), 10);
}

TEST(FactPaces, ARunningStoreIsNotAskedInVain) {
  for (const auto answer :
       {ProbeAnswer::kUnexpected, ProbeAnswer::kUnusable, ProbeAnswer::kRejected}) {
    EXPECT_EQ(QuestionsInAMinute({}, true, answer), 8);
    EXPECT_EQ(QuestionsInAMinute({}, false, answer), 600);
  }
  EXPECT_EQ(QuestionsInAMinute({}, true, ProbeAnswer::kForbidden), 1);
}

TEST(FactPaces, TheFileMaySayThatAnUnexpectedAnswerIsTheLast) {
  FactSource source;
  source.until_unexpected = true;
  EXPECT_EQ(QuestionsInAMinute(source, false, ProbeAnswer::kUnexpected), 1);
  EXPECT_EQ(QuestionsInAMinute(source, false, ProbeAnswer::kFailed), 600);
}

TEST(FactPaces, OnlyAQuestionThatIsAlwaysSlowIsAskedLessOften) {
  using std::chrono::milliseconds;
  const FactSource source;
  FactPace pace(source, false);
  const auto rest = [&pace](ProbeAnswer::Kind kind, int took) {
    return pace.Take("n1", kind, {}, milliseconds(took)).time_since_epoch() / milliseconds(1);
  };
  EXPECT_EQ(rest(ProbeAnswer::kYes, 400), 100);
  EXPECT_EQ(rest(ProbeAnswer::kLate, 5000), 100);
  for (int i = 0; i < 8; ++i) rest(ProbeAnswer::kYes, 40);
  EXPECT_EQ(rest(ProbeAnswer::kYes, 400), 800);
  EXPECT_EQ(rest(ProbeAnswer::kYes, 1), 100);
}

}  // namespace
}  // namespace cleave
