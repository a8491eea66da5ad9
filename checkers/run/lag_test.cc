// Tests the figures and the words of the lag. Each event of the notation takes a millisecond.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/run/run_checkers.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

TEST(Lag, TheTypicalLagNeverReadsAsLongerThanTheLongest) {
  const std::pair<std::string, const char*> cases[] = {
      {"+98ms | p1@b: r=1 | +398ms | p2@c: r=1",
       "typically at most 500 ms, longest at most 500 ms"},
      {"+99ms | p1@b: r=nil | +17ms | p1@b: r=1", "typically 110 ms, longest 110 ms"},
      {"+99ms | p0@a: r=nil | +17ms | p1@b: r=1 | p0@a: r=1",
       "typically at most 120 ms, longest 100 ms to 120 ms"}};
  for (const auto& [reads, words] : cases) {
    EXPECT_THAT(MeasureLag(ParseNotation("p0@a: w1 ok | " + reads), "register", 0).reason,
                testing::EndsWith(words));
  }
}

TEST(Lag, AWriteThatNeverArrivesLeavesNoUpperBound) {
  const History history = ParseNotation(
      R"(p0@a: w1 ok | p1@b: r=1 | p1@b: w2 ok | nemesis: info phase {"phase":"final"} | )"
      "p0@a: r=1 | p1@b: r=2");
  const CheckResult lag = MeasureLag(history, "register", 0);
  EXPECT_THAT(lag.reason, testing::HasSubstr("longest without a bound"));
  EXPECT_TRUE(lag.data["calm"]["longest-ms"][1].is_null());
}

TEST(Lag, ASlowDeleteBreaksTheLimit) {
  const History history = ParseNotation(
      "p0@a: w1 ok | p1@b: r=1 | p0@a: delete() ok | +799ms | p1@b: r=1 | p1@b: r=nil");
  EXPECT_THAT(MeasureLag(history, "register", 300'000'000).anomalies.at(0).explanation,
              testing::HasSubstr("still missed a delete after 800 ms"));
  EXPECT_EQ(MeasureLag(history, "register", 900'000'000).verdict, Verdict::kValid);
}

}  // namespace
}  // namespace cleave
