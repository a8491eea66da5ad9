// Tests of the checkers counter and unique-ids. Each test states one fact, and the last one
// compares random counters with brute force.
#include "checkers/counter/counter.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Counter, AReadOfTheSumIsValid) {
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p1: a2 ok | p2: r=3"), "valid");
}

TEST(Counter, AReadThatLacksAnAcknowledgedAddIsBelowItsBounds) {
  const CheckResult result = ResultOf("counter", "p0: a1 ok | p1: a2 ok | p2: r=2");
  EXPECT_EQ(result.anomalies.at(0).name, "below-bounds");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(2));
  EXPECT_THAT(result.anomalies[0].explanation,
              HasSubstr("returned 2 (event 5), but it can only be from 3 to 3"));
  EXPECT_EQ(result.anomalies[0].detail["lower"], 3);
}

TEST(Counter, AReadOfMoreThanWasAddedIsAboveItsBounds) {
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p2: r=2"), "above-bounds");
}

TEST(Counter, AnOpenAddMayCountOrNot) {
  EXPECT_EQ(VerdictOf("counter", "p0: a1 | p1: r=0 | p1: r=1 | p0: ok"), "valid");
}

TEST(Counter, AnAddCalledWhileTheReadIsOpenMayCount) {
  EXPECT_EQ(VerdictOf("counter", "r?1 a1 r?1! a1!"), "valid");
}

TEST(Counter, AnAddCalledAfterTheReadDoesNotCount) {
  EXPECT_EQ(VerdictOf("counter", "p1: r=1 | p0: a1 ok"), "above-bounds");
}

TEST(Counter, ACrashedAddWidensTheBoundsForever) {
  EXPECT_EQ(VerdictOf("counter", "p0: a5 info | p1: r=0 | p1: r=5 | p1: a1 ok | p1: r=1"), "valid");
  EXPECT_EQ(VerdictOf("counter", "p0: a5 info | p1: r=6"), "above-bounds");
}

TEST(Counter, CrashedAddsDoNotHideThatALinearizableCounterWentBack) {
  CheckOptions promised;
  promised.consistency_models = {"linearizable"};
  const auto verdict = [&](const char* text) { return VerdictOf("counter", text, promised); };
  EXPECT_EQ(verdict("p0: a2 info | p1: r=2 | p2: r=0"), "below-bounds");
  EXPECT_EQ(verdict("p0: a-2 info | p1: r=-2 | p2: r=0"), "above-bounds");
  EXPECT_EQ(verdict("p0: a2 info | p1: r=0 | p2: r=2"), "valid");
  EXPECT_EQ(verdict("p0: a2 info | p3: a-2 info | p1: r=2 | p2: r=0"), "valid");
}

TEST(Counter, AFailedAddDoesNotCount) {
  EXPECT_EQ(VerdictOf("counter", "p0: a1 fail | p1: r=1"), "above-bounds");
}

TEST(Counter, ACrashedDecrementWidensTheBoundsDownwards) {
  EXPECT_EQ(VerdictOf("counter", "p0: a5 ok | p0: a-2 info | p1: r=3 | p1: r=5"), "valid");
  EXPECT_EQ(VerdictOf("counter", "p0: a5 ok | p0: a-2 info | p1: r=2"), "below-bounds");
}

TEST(Counter, EachKeyIsACounterOfItsOwn) {
  EXPECT_EQ(VerdictOf("counter", "p0: x.a1 ok | p0: y.a2 ok | p1: x.r=1 | p1: y.r=2"), "valid");
  EXPECT_EQ(ResultOf("counter", "p0: x.a1 ok | p1: y.r=1").anomalies.at(0).key, 1u);
}

TEST(Counter, WithoutAReadTheVerdictIsUnknown) {
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p1: r info"), "unknown");
  EXPECT_EQ(VerdictOf("counter", "p0: a1 ok | p1: r=nil"), "unknown");
}

TEST(Counter, ASumThatDoesNotFitIsUnknown) {
  EXPECT_EQ(VerdictOf("counter", "p0: a9223372036854775807 ok | p0: a1 ok | p1: r=0"), "unknown");
}

TEST(Counter, TheWidestBoundsDoNotOverflow) {
  EXPECT_EQ(VerdictOf("counter",
                      "p0: a9223372036854775807 info | p1: a-9223372036854775807 info |"
                      "p2: r=0"),
            "valid");
}

TEST(Counter, AnotherFunctionIsUnknownAndNamed) {
  EXPECT_THAT(ResultOf("counter", "p0: w1 ok").reason, HasSubstr("\"write\""));
}

TEST(UniqueIds, DifferentIdentifiersAreValid) {
  EXPECT_EQ(VerdictOf("unique-ids", "p0: generate()=1 | p1: generate()=\"1\""), "valid");
}

TEST(UniqueIds, AnIdentifierHandedOutTwiceIsDuplicated) {
  const CheckResult result = ResultOf(
      "unique-ids", "p0: generate()=1 | p1: generate()=2 | p2: generate()=1 | p2: generate()=1");
  EXPECT_EQ(result.anomaly_count, 1u);
  EXPECT_EQ(result.anomalies.at(0).name, "duplicated");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(0, 2));
  EXPECT_EQ(result.data["duplicated-ids"]["1"], 3);
  EXPECT_EQ(result.data["range"], Json::array({1, 2}));
}

TEST(UniqueIds, EachKeyHandsOutItsOwnIdentifiers) {
  EXPECT_EQ(VerdictOf("unique-ids", "p0: x.generate()=1 | p1: y.generate()=1"), "valid");
  EXPECT_EQ(VerdictOf("unique-ids", "p0: x.generate()=1 | p1: x.generate()=1"), "duplicated");
}

TEST(UniqueIds, WithoutAnAnswerTheVerdictIsUnknown) {
  EXPECT_EQ(VerdictOf("unique-ids", "p0: generate() info | p1: generate() fail"), "unknown");
}

/// How many reads lie outside the sums that are possible. Tries every subset of the adds that may
/// count.
uint64_t ImpossibleReads(const History& history) {
  const auto ops = history.operations();
  const ValueTable& values = history.values();
  uint64_t impossible = 0;
  for (const Operation& read : ops) {
    if (read.function != kRead || read.outcome != Outcome::kOk) continue;
    int64_t sure = 0;
    std::vector<int64_t> maybe;
    for (const Operation& add : ops) {
      if (add.function != kAdd || add.outcome == Outcome::kFail || add.call > read.ret) continue;
      if (add.ret < read.call) {
        sure += values.AsInt(add.input);
      } else {
        maybe.push_back(values.AsInt(add.input));
      }
    }
    int64_t low = INT64_MAX, high = INT64_MIN;
    for (uint32_t subset = 0; subset < 1u << maybe.size(); ++subset) {
      int64_t sum = sure;
      for (size_t i = 0; i < maybe.size(); ++i) sum += (subset >> i & 1) ? maybe[i] : 0;
      low = std::min(low, sum);
      high = std::max(high, sum);
    }
    const int64_t seen = values.AsInt(read.output);
    impossible += seen < low || seen > high;
  }
  return impossible;
}

TEST(Counter, AgreesWithAllSubsetsOfAdds) {
  uint64_t invalid = 0;
  const uint64_t histories = AskedHistories().value_or(30'000);
  for (uint64_t h = 0; h < histories; ++h) {
    TestRandom random(h);
    const bool spoil = h % 2 == 1;
    const History history = RandomCounterHistory(&random, spoil);
    const CheckResult result = CheckCounter(history, {});
    const uint64_t expected = ImpossibleReads(history);
    ASSERT_EQ(result.anomaly_count, expected) << "seed " << h;
    ASSERT_TRUE(spoil || expected == 0) << "seed " << h;
    invalid += expected > 0;
  }
  EXPECT_GT(invalid, histories / 20);
}

TEST(Counter, EarlierReadsRejectNoLinearizableHistory) {
  CheckOptions promised;
  promised.consistency_models = {"linearizable"};
  for (uint64_t h = 0; h < AskedHistories().value_or(5'000); ++h) {
    TestRandom random(h);
    ASSERT_EQ(CheckCounter(RandomCounterHistory(&random, false), promised).anomaly_count, 0) << h;
  }
}

}  // namespace
}  // namespace cleave
