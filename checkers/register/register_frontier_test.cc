// Tests the shortcuts of the register search: against brute force on small histories, against the
// whole frontier on longer ones, and on histories that no search without them decides.
#include "checkers/register/register_frontier.h"

#include <gtest/gtest.h>

#include "checkers/register/frontier_pass.h"
#include "checkers/register/linearizable.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/oracle.h"
#include "checkers/testing/random_history.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

FrontierBounds BoundsWithBeam(size_t beam) { return {Budget(std::chrono::minutes(5)), beam}; }

RegisterKey OnlyRegister(const History& history) {
  std::vector<uint32_t> scratch;
  return ExtractRegister(history, ByKey(history), 0, kNull, &scratch);
}

/// The search without a beam.
FrontierResult WholeFrontier(const RegisterKey& key) {
  const FrontierPlan plan(key.ops, key.values.size());
  const FrontierBounds bounds = BoundsWithBeam(1);
  FrontierPass pass(plan, bounds);
  pass.Advance(SIZE_MAX, SIZE_MAX);
  return pass.result();
}

RandomRegisterOptions RepeatedValues(TestRandom* random, uint32_t operations) {
  return {.operations = operations,
          .concurrency = 2 + random->Below(5),
          .values = 2 + random->Below(4),
          .crash_percent = random->Below(4) * 10,
          .spoilt = random->Below(3),
          .mismatches = random->Below(3) != 0};
}

TEST(RegisterFrontier, WhatAllowsTooMuchRefutesOnlyImpossibleHistories) {
  TestRandom random(7);
  uint64_t impossible = 0, refuted = 0;
  for (uint64_t i = 0; i < AskedHistories().value_or(100'000); ++i) {
    const History history =
        RandomRegisterHistory(&random, RepeatedValues(&random, 5 + random.Below(9)));
    const RegisterKey key = OnlyRegister(history);
    const bool possible = OracleLinearizable(history, kNull);
    impossible += !possible;
    const FrontierPlan plan(key.ops, key.values.size());
    const FrontierBounds bounds = BoundsWithBeam(1);
    FrontierPass pass(plan, bounds);
    const auto end = static_cast<uint32_t>(plan.happenings.size());
    for (int attempt = 0; attempt < 6; ++attempt) {
      const uint32_t counted = random.Below(2) ? kNone : random.Below(plan.other);
      const size_t begin = random.Below(2) ? 0 : random.Below(end);
      const bool refutes = pass.Refute(begin, end, 1 + random.Below(2), counted) ==
                           FrontierResult::Decision::kViolation;
      ASSERT_FALSE(refutes && possible) << "history number " << i;
      refuted += refutes;
    }
  }
  EXPECT_GE(refuted, 3 * impossible);
}

TEST(RegisterFrontier, ABeamOfOneFailsAtTheSameReturnAsTheWholeFrontier) {
  TestRandom random(8);
  for (uint64_t i = 0; i < AskedHistories().value_or(100'000) / 5; ++i) {
    const History history =
        RandomRegisterHistory(&random, RepeatedValues(&random, 20 + random.Below(30)));
    const RegisterKey key = OnlyRegister(history);
    const FrontierResult narrow = CheckFrontier(key.ops, key.values.size(), BoundsWithBeam(1));
    const FrontierResult whole = WholeFrontier(key);
    ASSERT_EQ(narrow.decision, whole.decision) << "history number " << i;
    if (whole.decision != FrontierResult::Decision::kViolation) continue;
    ASSERT_EQ(narrow.failed, whole.failed) << "history number " << i;
  }
}

/// Ninety writes and cas of five values that timed out, and reads that need many of them.
std::string ManyTimeouts() {
  TestRandom random(9);
  const auto value = [&] { return std::to_string(random.Below(5)); };
  std::string notation = "p0: w0 ok";
  for (int i = 0; i < 90; ++i) {
    notation += " | p" + std::to_string(10 + i) + ": ";
    notation += i % 2 == 0 ? "w" + std::to_string(i / 2 % 5) : "c" + value() + ">" + value();
    notation += " info";
  }
  for (int i = 0; i < 25; ++i) notation += " | p0: r=" + std::to_string(i * 2 % 5);
  return notation;
}

Verdict AroundManyTimeouts(const std::string& before, const std::string& after) {
  return CheckLinearizable(ParseNotation(before + " | " + ManyTimeouts() + " | " + after), {})
      .verdict;
}

TEST(RegisterFrontier, ManyTimeoutsDoNotHideAnImpossibleRead) {
  EXPECT_EQ(AroundManyTimeouts("p1: r=nil", "p1: r=nil"), Verdict::kInvalid);
  EXPECT_EQ(AroundManyTimeouts("p1: w7 ok", "p1: r=7"), Verdict::kInvalid);
  EXPECT_EQ(AroundManyTimeouts("p1: r=nil", "p1: r=7 | p1: w7 ok"), Verdict::kInvalid);
  EXPECT_EQ(AroundManyTimeouts("p1: w6 ok | p2: c6>7 info", "p1: r=7"), Verdict::kInvalid);
}

TEST(RegisterFrontier, AWriteThatTimedOutIsSeenOnlyOnceAmongManyOthers) {
  EXPECT_EQ(AroundManyTimeouts("p2: w7 info | p1: r=nil", "p1: r=7"), Verdict::kValid);
  EXPECT_EQ(AroundManyTimeouts("p2: w7 info | p1: r=7", "p1: r=7"), Verdict::kInvalid);
  EXPECT_EQ(AroundManyTimeouts("p2: w7 info | p3: c1>7 info | p1: r=7", "p1: r=7"),
            Verdict::kValid);
}

TEST(RegisterFrontier, TheEvidenceLeavesOutTimeoutsOfOtherValues) {
  const std::string notation = "p2: w7 info | p1: r=7 | " + ManyTimeouts() + " | p1: r=7";
  const CheckResult result = CheckLinearizable(ParseNotation(notation), {});
  ASSERT_EQ(result.anomalies.size(), 1u);
  EXPECT_EQ(result.anomalies[0].name, "stale-read");
  EXPECT_EQ(result.anomalies[0].operations.size(), 4u);
}

TEST(RegisterFrontier, MoreThanAWordOfOperationsCanBeOpenOrInDoubt) {
  std::string open, answers, timeouts, reads;
  for (int i = 1; i <= 70; ++i) {
    const std::string n = std::to_string(i), p = " | p" + n + ": ";
    open += p + "w" + std::to_string(i % 2);
    answers += p + "ok";
    timeouts += p + "w" + n + " info";
    reads += " | p0: r=" + n;
  }
  const auto judged = [](const std::string& notation) {
    return WholeFrontier(OnlyRegister(ParseNotation("p0: w0 ok" + notation))).decision;
  };
  using Decision = FrontierResult::Decision;
  EXPECT_EQ(judged(open + answers + " | p0: r=1"), Decision::kLinearizable);
  EXPECT_EQ(judged(open + answers + " | p0: r=1 | p0: r=0"), Decision::kViolation);
  // Any of the seventy writes can explain the mismatch, and all but one are needed later.
  const std::string doubt = timeouts + " | p0: c0>99 mismatch | p0: w0 ok";
  EXPECT_EQ(judged(doubt + reads), Decision::kViolation);
  EXPECT_EQ(judged(" | p99: w70 info" + doubt + reads), Decision::kLinearizable);
}

}  // namespace
}  // namespace cleave
