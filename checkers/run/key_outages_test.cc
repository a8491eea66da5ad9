// Makes runs in which some keys or some nodes are down for ten seconds.
#include "checkers/run/key_outages.h"

#include <gtest/gtest.h>

#include <functional>

#include "checkers/run/failovers.h"
#include "checkers/run/run_checkers.h"
#include "harness/history/notation.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

constexpr int64_t kSecondOfRun = 1'000'000'000;

/// `step` gives the operations of each tenth of a second, and hears whether the fault is active.
History RunWithKill(const std::function<std::string(int tick, bool active)>& step) {
  std::string text;
  for (int tick = 0; tick < 120; ++tick) {
    for (const std::string type : {"invoke ", "info "}) {
      if (tick == 10) text += "nemesis: " + type + "start-kill {}\n";
      if (tick == 110) text += "nemesis: " + type + "stop-kill {}\n";
    }
    text += step(tick, tick >= 10 && tick < 110) + "\n+96ms\n";
  }
  return ParseNotation(text);
}

std::string EndOfRequest(bool down) { return down ? " fail timeout" : " ok"; }

int64_t SecondsOfLongestOutage(const History& history) {
  const Outage outage = FindFailovers(history, history.course().leaders, true).at(0).writes;
  return (outage.length + kSecondOfRun / 2) / kSecondOfRun;
}

TEST(KeyOutages, OneKeyDoesNotSpeakForAnother) {
  const History history = RunWithKill(
      [](int, bool active) { return "p0@n1: a.w1 ok | p0@n1: b.w1" + EndOfRequest(active); });
  EXPECT_EQ(SecondsOfLongestOutage(history), 10);
  const CheckResult availability = CheckAvailability(history, {});
  EXPECT_EQ(availability.data["write-gap-key"], "b");
  EXPECT_GT(availability.data["faults"][0]["write-gap-ms"], 9500);
}

TEST(KeyOutages, GoOnInTheKeysThatReplaceThoseThatAreDown) {
  const History history = RunWithKill([](int tick, bool active) {
    return "p0@n1: a.w1 ok | p0@n1: " + std::to_string(tick / 10) + ".w1" + EndOfRequest(active);
  });
  EXPECT_EQ(SecondsOfLongestOutage(history), 10);
}

TEST(KeyOutages, AreFoundInTransactions) {
  const History history = RunWithKill(
      [](int, bool active) { return "p0@n1: wx1 ok | p0@n1: wx1wy1" + EndOfRequest(active); });
  EXPECT_EQ(SecondsOfLongestOutage(history), 10);
}

TEST(KeyOutages, AKeyWhoseClientsAskADeadNodeIsNotDown) {
  const History history = RunWithKill(
      [](int, bool active) { return "p0@n1: a.w1 ok | p1@n2: b.w1" + EndOfRequest(active); });
  EXPECT_EQ(SecondsOfLongestOutage(history), 0);
}

TEST(KeyOutages, ARefusalForAReasonInTheDataIsNone) {
  const History history =
      RunWithKill([](int, bool) { return "p0@n1: a.w1 ok | p0@n1: b.w1 fail aborted"; });
  EXPECT_EQ(SecondsOfLongestOutage(history), 0);
}

TEST(KeyOutages, AnOutageOfAllKeysNamesNone) {
  const History history = RunWithKill([](int, bool active) {
    return "p0@n1: a.w1" + EndOfRequest(active) + " | p0@n1: b.w1" + EndOfRequest(active);
  });
  EXPECT_EQ(KeyOutages(history, true).Longest(INT64_MIN, INT64_MAX).length, 0);
}

TEST(KeyOutages, EachGroupHasItsOwnFailovers) {
  const History history = RunWithKill([](int tick, bool) {
    const auto leads = [](const char* group, const char* node) {
      const Json value = {{"name", group}, {"members", {"n1", "n2", "n4", "n5"}}, {"leader", node}};
      return "nemesis: info group " + DumpJson(value) + "\n";
    };
    const std::string events = tick == 0 ? leads("g1", "n1") + leads("g2", "n4") : "";
    return (tick == 20 ? leads("g2", "n5") : events) + "p0@n1: a.w1 ok";
  });
  const Leaders& leaders = history.course().leaders;
  EXPECT_EQ(leaders.changes(), 1U);
  const Failover only = FindFailovers(history, leaders, true).at(0);
  EXPECT_EQ(only.group + only.from + only.to, "g2n4n5");
}

}  // namespace
}  // namespace cleave
