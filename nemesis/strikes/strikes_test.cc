// Tests how strikes are drawn and stored, and at which message the gate begins them.
#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/base/suggest.h"
#include "harness/run/generator.h"
#include "nemesis/strikes/strike_gate.h"

namespace cleave {
namespace {

StrikeSpace SpaceOfThreeNodes(uint64_t seed, std::vector<int64_t> timeouts_ms) {
  const std::set<Link> links = RequestFault().Links(3);
  return {seed, {links.begin(), links.end()}, std::move(timeouts_ms)};
}

TEST(RequestFaults, EveryKindMeetsEveryLinkAndEveryMessage) {
  constexpr size_t kKinds = RequestFault::kAbsence + 1;
  for (uint64_t seed = 0; seed < 10; ++seed) {
    StrikeSpace space = SpaceOfThreeNodes(seed, {1000});
    space.needs_each_link = seed % 2 == 0;
    std::set<std::pair<int, Link>> links;
    std::set<std::pair<int, int>> messages;
    for (int64_t number = 0; number < 1000; ++number) {
      const RequestFault strike = DrawStrike(space, number);
      links.insert({strike.kind, {strike.sender(), strike.receiver()}});
      messages.insert({strike.kind, strike.message});
    }
    EXPECT_EQ(links.size(), 6 * kKinds);
    EXPECT_EQ(messages.size(), 8 * (kKinds - 2) + 2);  // Two follow an acknowledgement.
  }
}

TEST(RequestFaults, WhileTwoNodesAreApartTheNextOneMeetsTheThird) {
  int overlaps = 0;
  for (int64_t number = 0; number < 300; ++number) {
    const StrikeSpace space = SpaceOfThreeNodes(number / 30, {1000});
    const RequestFault first = DrawStrike(space, number), next = DrawStrike(space, number + 1);
    if (!first.overlaps) continue;
    ++overlaps;
    EXPECT_EQ(next.sender(), 3 - first.pair.first - first.pair.second) << next.What();
  }
  EXPECT_GT(overlaps, 50);
}

TEST(RequestFaults, TheirLengthsFollowTheStoresTimeouts) {
  for (int64_t number = 0; number < 300; ++number) {
    const RequestFault quick = DrawStrike(SpaceOfThreeNodes(1, {50, 200}), number);
    const RequestFault slow = DrawStrike(SpaceOfThreeNodes(1, {500, 2000}), number);
    EXPECT_NEAR(slow.ms, 10 * quick.ms, 10) << slow.What();
  }
}

TEST(RequestFaults, NeedNoIngredientThatIsLeftOut) {
  StrikeSpace space = SpaceOfThreeNodes(1, {1000});
  space.without = {"kill", "pause", "reset", "delay"};
  for (int64_t number = 0; number < 100; ++number) {
    const RequestFault strike = DrawStrike(space, number);
    EXPECT_TRUE(strike.OnlyHolds() && strike.delay_ms == 0) << strike.What();
  }
}

TEST(RequestFaults, AreReadAsTheyWereWritten) {
  std::vector<RequestFault> strikes;
  for (int n = 1; n < 60; ++n) strikes.push_back(DrawStrike(SpaceOfThreeNodes(2, {700}), n));
  EXPECT_EQ(ToJson(ReadRequestFaults(ToJson(strikes), 3)), ToJson(strikes));
  for (const char* wrong : {"[]", R"([{"strike": "hlod", "between": ["n1", "n2"]}])",
                            R"([{"strike": "stall", "between": ["n1", "n4"]}])",
                            R"([{"strike": "stall", "between": ["n1", "n2"], "ms": -1}])"}) {
    EXPECT_THROW(ReadRequestFaults(ParseJson(wrong), 3), UsageError) << wrong;
  }
}

/// n1 and n2 answer each other, while n3 talks to both. Returns how many of their messages passed.
int MessagesThatPass(const RequestFault& strike, int* sprung_at) {
  StrikeGate gate(3);
  int passed = 0;
  gate.Aim(strike, 0, [&] { *sprung_at = passed + 1; });
  for (int64_t now = 1; passed < 20; ++passed, ++now) {
    const Link link = passed % 2 == 0 ? Link(0, 1) : Link(1, 0);
    gate.Admit({2, link.first}, 100, now, now);
    gate.Admit(link, 1, now, now);  // too short for a message
    if (gate.Drops(link, now) || !gate.Admit(link, 100, now, now)) break;
  }
  return passed;
}

TEST(StrikeGate, AStrikeBeginsAtItsMessage) {
  using enum RequestFault::Kind;
  for (int message = 1; message <= 8; ++message) {
    for (const auto& [kind, further] : {std::pair(kHoldLink, -1),
                                        {kHoldAll, -1},
                                        {kCrash, 0},
                                        {kLoseAnswer, 0},
                                        {kIsolate, 0},
                                        {kHoldOutbound, 1}}) {
      const RequestFault strike = {.kind = kind, .pair = {0, 1}, .message = message, .ms = 5};
      int sprung_at = 0;
      EXPECT_EQ(MessagesThatPass(strike, &sprung_at), message + further) << strike.What();
      EXPECT_EQ(sprung_at, message);
    }
  }
}

TEST(StrikeGate, AHoldEndsOnTimeAndSparesTheOtherLinks) {
  StrikeGate gate(3);
  gate.Spring({.kind = RequestFault::kHoldLink, .pair = {0, 1}, .ms = 5}, 0);
  EXPECT_TRUE(gate.Admit({1, 0}, 100, 0, 0));
  EXPECT_EQ(gate.counts().holds, 0);
  EXPECT_FALSE(gate.Admit({0, 1}, 100, 0, 5 * kMillisecond - 1));
  EXPECT_TRUE(gate.Admit({0, 1}, 100, 0, 5 * kMillisecond));
  EXPECT_EQ(gate.counts().holds, 1);
}

}  // namespace
}  // namespace cleave
