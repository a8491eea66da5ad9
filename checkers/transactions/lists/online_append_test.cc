// Compares the online form of `append` with the checker that sees the whole history.
#include "checkers/transactions/lists/online_append.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/level_history.h"
#include "checkers/transactions/lists/append.h"
#include "harness/history/excerpt.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

std::unique_ptr<OnlineChecker> AppendsJudgedOnline(const History& history,
                                                   const CheckOptions& options = {},
                                                   OnlineAppendBounds bounds = {}) {
  std::unique_ptr<OnlineChecker> online = MakeOnlineAppend(options, bounds);
  if (online == nullptr) return nullptr;
  for (const Event& event : EventsOf(history)) online->Take(event);
  return online;
}

TEST(OnlineAppend, AgreesWithTheWholeHistoryAtEveryLevel) {
  TestRandom random(1);
  const auto models = ConsistencyModels();
  const uint64_t count = AskedHistories().value_or(200'000) / 4;
  uint64_t found = 0;
  for (uint64_t i = 0; i < count; ++i) {
    const std::string text = LevelNotation(RandomLevelHistory(&random), true);
    const History history = ParseNotation(text);
    CheckOptions options;
    options.consistency_models = {models[i % models.size()].name};
    const auto online = AppendsJudgedOnline(history, options);
    if (online == nullptr || online->left_out() > 0) continue;
    SCOPED_TRACE(options.consistency_models[0] + ": " + text);
    const CheckResult whole = CheckAppend(history, options);
    // Without real time, only the end shows that nobody wrote an element.
    if (std::ranges::contains(whole.anomalies, "unwritten", &Anomaly::name)) continue;
    const bool invalid = whole.verdict == Verdict::kInvalid;
    ASSERT_EQ(online->violation().has_value(), invalid);
    found += invalid;
    const OnlineAppendBounds narrow{.events = 1 + random.Below(6), .keys = 1};
    ASSERT_TRUE(invalid || !AppendsJudgedOnline(history, options, narrow)->violation());
  }
  EXPECT_GT(found, count / 20);
}

TEST(OnlineAppend, ForgettingInventsNoViolation) {
  TestRandom random(2);
  for (uint32_t i = 0; i < 60; ++i) {
    const History history =
        RandomAppendHistory(&random, {.transactions = 100, .keys = 1 + i, .spoilt = 0});
    const auto online = AppendsJudgedOnline(history, {}, {.events = 2 + i % 40, .keys = 2});
    ASSERT_FALSE(online->violation()) << i << ": " << online->violation()->anomaly;
    ASSERT_EQ(online->left_out(), 0u);
  }
}

TEST(OnlineAppend, AReadOfAForgottenWriterDoesNotDependOnTheOneBefore) {
  const History history = ParseNotation(
      "p2: ay1ry21 | p0: ax1ay2rx1 | p2: ok | p2: ax2 | p2: fail | p2: ry21rxrx | p2: ok | p0: ok");
  CheckOptions options;
  options.consistency_models = {"monotonic-atomic-view"};
  ASSERT_EQ(CheckAppend(history, options).verdict, Verdict::kValid);
  for (size_t events = 1; events <= 8; ++events) {
    EXPECT_FALSE(AppendsJudgedOnline(history, options, {.events = events, .keys = 1})->violation());
  }
}

TEST(OnlineAppend, JudgesAReadByAppendsThatHaveLeftTheWindow) {
  const auto anomaly = [](const std::string& first, const std::string& last) {
    const History history = ParseNotation(first + " | p0: ay1 ok | p0: ay2 ok | " + last);
    const auto online = AppendsJudgedOnline(history, {}, {.events = 1});
    return online->violation().value_or(OnlineViolation()).anomaly;
  };
  EXPECT_EQ(anomaly("p0: ax1 ok", "p0: rx1 ok"), "");
  EXPECT_EQ(anomaly("p0: ax1 ok", "p0: rx ok"), "G-single-realtime");
  EXPECT_EQ(anomaly("p0: ax1 fail", "p0: rx1 ok"), "G1a");
  EXPECT_EQ(anomaly("p0: ax1 ok", "p0: rx11 ok"), "duplicate-elements");
  EXPECT_EQ(anomaly("p0: ax1 ok", "p0: rx12 ok"), "unwritten");
  EXPECT_EQ(anomaly("p0: ax1 ok | p0: rx1 ok", "p0: ax2 ok | p0: rx2 ok"), "incompatible-order");
}

TEST(OnlineAppend, ForgetsOldKeysAndTransactions) {
  const auto online = MakeOnlineAppend({}, {.events = 64, .keys = 64});
  Event event;
  event.f = "txn";
  for (event.index = 0; event.index < 10'000; ++event.index) {
    event.type = event.index % 2 == 0 ? EventType::kInvoke : EventType::kOk;
    event.value = Json::array({Json::array({"append", event.index / 2, 1})});
    online->Take(event);
  }
  EXPECT_EQ(online->judged(), 5000u);
  EXPECT_LT(online->live(), 600u);
}

TEST(OnlineAppend, AWindowThatRunsOutOfTimeDoesNotEndTheRun) {
  std::string text;
  for (int i = 0; i < 6000; ++i) text += "p0: ax" + std::to_string(i) + " ok\n";
  const auto online = AppendsJudgedOnline(ParseNotation(text), {},
                                          {.events = 5000, .time = std::chrono::milliseconds(-1)});
  EXPECT_FALSE(online->violation());
  EXPECT_EQ(online->judged(), 6000u);
}

TEST(OnlineAppend, LeavesDirtyReadsAndRepeatedElementsToTheEnd) {
  CheckOptions options;
  options.consistency_models = {"read-uncommitted"};
  EXPECT_EQ(MakeOnlineAppend(options), nullptr);
  const auto online = AppendsJudgedOnline(ParseNotation("p0: ax1 ok | p0: ax1 ok | p0: rx11 ok"));
  EXPECT_FALSE(online->violation());
  EXPECT_EQ(online->left_out(), 2u);
}

}  // namespace
}  // namespace cleave
