// The order and the lengths of stalls at log lines.
#include "nemesis/points/stall_choice.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(StallChoice, AKindWaitsTheLongerTheMoreOftenItHasStalled) {
  StallChoice choice = {.earlier = {{"common", 9}, {"rare", 1}}};
  choice.Take("fresh", 100);
  choice.Take("fresh", 100);
  choice.Take("fresh", 100);
  EXPECT_EQ(choice.Trap(100)["delays"], ParseJson(R"([["common",533],["fresh",266],["rare",0]])"));
  EXPECT_EQ(choice.Trap(200)["delays"][0][1], 1066);
}

TEST(StallChoice, FrequentLinesDoNotTakeAllStalls) {
  constexpr int64_t kTimeout = 60, kRareEvery = 1000;
  for (uint64_t seed = 0; seed < 20; ++seed) {
    const auto frequent = static_cast<int64_t>(1 + seed % 4);  // kinds, which come in turn
    StallChoice choice = {.seed = seed, .earlier = {{"rare", seed % 3 == 0 ? 500 : 0}}};
    int64_t now = 0;
    for (int stalls = 0; stalls < 60; ++stalls) {
      const Json trap = choice.Trap(kTimeout);
      StallCounts ripe, passes = choice.Passes();
      for (const Json& pair : trap["delays"]) {
        ripe[pair[0].get<std::string>()] = now + pair[1].get<int64_t>();
      }
      std::string kind;
      do {
        ++now;
        kind = now % kRareEvery == 0 ? "rare" : std::to_string(now % frequent);
      } while (passes[kind]-- > 0 || now < ripe[kind]);
      now += choice.Take(kind, kTimeout);
    }
    EXPECT_GE(choice.taken["rare"], 60 / (frequent + 1) / 2) << seed;
  }
}

TEST(StallChoice, TheOnlyNamedLineYieldsToNoOther) {
  StallChoice choice = {.lines = {"won"}, .taken = {{"won", 4}}};
  EXPECT_TRUE(choice.Yielding().empty());
  choice.lines.emplace_back("lost");
  EXPECT_TRUE(choice.Yielding().contains("won"));
}

TEST(StallChoice, LengthsFollowTheTimeoutAndRepeatForEachKind) {
  StallChoice run = {.seed = 7}, replay = {.seed = 7}, slow = {.seed = 7};
  for (int i = 0; i < 100; ++i) {
    run.Take("other", 100);
    const int64_t length = run.Take("kind", 100);
    EXPECT_TRUE(length >= 200 && length <= 1000) << length;
    EXPECT_EQ(replay.Take("kind", 100), length);
    EXPECT_LE(std::abs(slow.Take("kind", 200) - 2 * length), 2);
  }
  EXPECT_EQ(slow.Take("kind", 60'000), 4000);
}

TEST(StallChoice, EachLineOfAProcedureGetsItsTurn) {
  const std::vector<std::string> procedure = {"first", "second", "third"};
  StallChoice choice;
  EXPECT_TRUE(choice.Passes().empty());
  for (int i = 0; i < 300; ++i) {
    StallCounts passes = choice.Passes();
    choice.Take(std::ranges::min(procedure, {}, [&](const auto& line) { return passes[line]; }),
                100);
  }
  for (const std::string& line : procedure) EXPECT_GE(choice.taken[line], 10) << line;
}

TEST(StallChoice, AllNodesRestForAsLongAsEachHasStalled) {
  StallChoice choice;
  for (const int64_t rest : {0, 0, 0, 0, 1500, 0}) EXPECT_EQ(choice.RestAfter(1000, 3, 100), rest);
}

}  // namespace
}  // namespace cleave
