// Tests of the rounds of a storm.
#include "nemesis/storm/rounds.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

constexpr int64_t kStep = 1'000'000;

/// Node 0 sends much more than the others.
std::vector<StormRound> RoundsOf(const StormPlan& plan) {
  std::vector<StormRound> rounds;
  StormRounds gate(plan, [&](const StormRound& round) { rounds.push_back(round); });
  for (int64_t now = kStep; rounds.size() < 400; now += kStep) {
    gate.Advance(now);
    const int from = static_cast<int>(now / kStep % plan.nodes);
    const int to = (from + 1 + static_cast<int>(now / kStep / plan.nodes % 2)) % plan.nodes;
    const size_t before = rounds.size();
    const bool open = rounds.empty() || rounds.back().open[from * plan.nodes + to];
    const bool passed = gate.Admit({from, to}, from == 0 ? 1000 : 10, now, now);
    if (rounds.size() == before) {
      EXPECT_EQ(passed, open);
    }
  }
  return rounds;
}

TEST(StormRounds, ASeedDecidesTheRounds) {
  const auto links = [](uint64_t seed) {
    std::vector<std::vector<bool>> open;
    for (const StormRound& round : RoundsOf({.seed = seed})) open.push_back(round.open);
    return open;
  };
  EXPECT_EQ(links(1), links(1));
  EXPECT_NE(links(1), links(2));
}

TEST(StormRounds, SomeAreCalmAndManyCutTheLoudestNodeOff) {
  for (const int nodes : {3, 4, 5}) {
    const std::vector<StormRound> rounds = RoundsOf({.nodes = nodes, .seed = 7});
    EXPECT_GT(std::ranges::count(rounds, StormRound::kCalm, &StormRound::kind), 30);
    EXPECT_GT(std::ranges::count(rounds, true, &StormRound::cut_off), 160);
    for (size_t i = 1; i < rounds.size(); ++i) EXPECT_LE(rounds[i].messages, 100);
  }
}

TEST(StormRounds, AfterASilenceTheOthersOftenReachOnlyTheFormerLeader) {
  const std::vector<StormRound> rounds = RoundsOf({.seed = 7});
  EXPECT_GT(std::ranges::count(rounds, StormRound::kRivals, &StormRound::kind), 15);
  for (size_t i = 1; i < rounds.size(); ++i) {
    if (rounds[i].kind != StormRound::kRivals) continue;
    EXPECT_EQ(rounds[i - 1].kind, StormRound::kSilence);
    const int hub = rounds[i - 1].loudest, a = (hub + 1) % 3, b = (hub + 2) % 3;
    EXPECT_TRUE(rounds[i].open[3 * a + hub] && rounds[i].open[3 * b + hub]);
    EXPECT_FALSE(rounds[i].open[3 * a + b] || rounds[i].open[3 * b + a]);
  }
}

TEST(StormRounds, EveryFifthRoundOfAChaseIsCalm) {
  for (const StormRound& round : RoundsOf({.seed = 3, .chase = true})) {
    EXPECT_EQ(round.kind == StormRound::kCalm, round.number % 5 == 0);
    EXPECT_EQ(round.cut_off, round.kind != StormRound::kCalm);
  }
}

}  // namespace
}  // namespace cleave
