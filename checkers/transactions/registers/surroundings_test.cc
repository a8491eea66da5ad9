// The replay and the surroundings of a violation must not change a verdict on a long history.
#include "checkers/transactions/registers/surroundings.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <sstream>

#include "checkers/testing/ordinary_stores.h"
#include "checkers/transactions/registers/isolation_core.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

/// So many requests time out that causal consistency is decided by way of an order.
IsolationHistory LongWithOneViolation(uint64_t seed) {
  std::ostringstream text;
  ordinary::Clients clients(
      {.operations = 5000, .clients = 5, .timeout_percent = 25, .violation = true, .seed = seed},
      &text);
  ordinary::Transactions(&clients, ordinary::Txn::kBlindWrites, seed % 3 == 0);
  const History history = ReadHistoryText(text.str(), "long");
  return MakeIsolationHistory(RegisterHistory(history, Budget(std::chrono::minutes(1))));
}

TEST(Surroundings, GiveTheVerdictsOfTheWholeHistory) {
  using Kind = IsolationLevel::Kind;
  const Budget budget(std::chrono::minutes(1));
  int holds = 0, not_causal = 0;
  for (uint64_t seed = 0; seed < 4; ++seed) {
    const IsolationHistory history = LongWithOneViolation(seed);
    IsolationHistory whole = history;
    whole.real_time = false;  // rules out the replay
    for (const IsolationLevel level :
         {IsolationLevel{Kind::kSerializable, true, true},
          IsolationLevel{Kind::kSerializable, true}, IsolationLevel{Kind::kSnapshot}}) {
      const IsolationOrder found = FindIsolationOrder(history, level, budget);
      ASSERT_EQ(found.decision, FindIsolationOrder(whole, level, budget).decision) << seed;
      holds += found.core.empty();
      const IsolationOrder of_core =
          FindIsolationOrder(Restricted(whole, found.core), level, budget);
      EXPECT_EQ(of_core.decision, found.decision) << seed;
    }
    constexpr WeakLevel kCausal{WeakLevel::Kind::kCausal, true};
    const WeakVerdict causal = CheckCausalLevel(history, true, budget);
    ASSERT_EQ(causal.holds, CheckWeakLevel(history, kCausal, budget).holds) << seed;
    not_causal += !causal.holds;
    for (const WeakStep& step : causal.cycle) {
      if (step.edge.reason != CommitReason::kForced) continue;
      EXPECT_TRUE(history.Writes(step.edge.from, step.edge.key)) << seed;
      EXPECT_GT(std::ranges::count(history.ReadsOf(step.edge.reader), step.edge.to,
                                   &ExternalRead::writer),
                0)
          << seed;
    }
  }
  EXPECT_GT(holds, 0);
  EXPECT_GT(not_causal, 0);
}

}  // namespace
}  // namespace cleave
