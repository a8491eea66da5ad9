// Tests the ways in which the requests of a failed run are played again.
#include "harness/commands/shrink/requests/request_case.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

Scenario PauseAndTwoKills() {
  return {.schedule = ParseSchedule(R"({"nodes": 3, "faults": [
            {"at": 1, "f": "start-pause", "value": {"nodes": ["n1"]}},
            {"at": 2, "f": "stop-pause"},
            {"at": 4, "f": "start-kill", "value": {"nodes": ["n2"]}},
            {"at": 6, "f": "stop-kill"},
            {"at": 10, "f": "start-kill", "value": {"nodes": ["n3"]}},
            {"at": 13, "f": "stop-kill"}]})",
                                    "schedule"),
          .time = 20 * kSecond};
}

ApiRequests ScopeAroundFirstKill() {
  return {{"api000", kBeginKind, "create", 3 * kSecond},
          {"api000", "put", "a", 3 * kSecond},
          {"api000", "put", "b", 5 * kSecond},
          {"api000", "put", "c", 7 * kSecond}};
}

/// "1123": the step of each request.
std::vector<std::string> StepsOfLists(const RequestWay& way) {
  std::vector<std::string> all;
  for (const ApiRequests& list : way.lists) {
    std::string& steps = all.emplace_back();
    for (const ApiRequest& request : list) steps += std::to_string(request.step);
  }
  return all;
}

TEST(RequestCase, NoFaultsComeFirstThenOneOfEachKindAndThenTheOriginalTimes) {
  const auto ways = WaysToRepeat({ScopeAroundFirstKill()}, PauseAndTwoKills(), 48);
  ASSERT_EQ(ways.size(), 4U);
  EXPECT_EQ(FaultCount(ways[0].common.scenario), 0U);
  EXPECT_EQ(StepsInWords(ways[1].common.scenario),
            (std::vector<std::string>{"at 0 s: kill n3", "at 3 s: end kill"}));
  EXPECT_EQ(StepsOfLists(ways[1]), (std::vector<std::string>{"1122", "1222", "1111", "1123"}));
  EXPECT_EQ(ways[2].common.scenario.schedule.faults[0].f, "start-pause");
  EXPECT_EQ(StepsOfLists(ways[2]), (std::vector<std::string>{"1222", "1333"}));
  EXPECT_TRUE(ways[3].common.timed);
  EXPECT_EQ(FaultCount(ways[3].common.scenario), 3U);
}

TEST(RequestCase, AtTheOriginalTimesNoFaultWaitsForARequest) {
  Scenario whole = PauseAndTwoKills();
  whole.after_write = true;
  whole.schedule.faults[2].served = kSecond;
  const RequestWay way = WaysToRepeat({ScopeAroundFirstKill()}, whole, 48).back();
  for (const RequestCase& one :
       {way.common, Tightened({way.lists[0], way.common.scenario, true})}) {
    const Schedule schedule = ParseSchedule(ScheduleText(one.scenario), "schedule");
    EXPECT_TRUE(schedule.from_start);
    for (const ScheduledFault& fault : schedule.faults) EXPECT_FALSE(fault.served) << fault.f;
  }
}

TEST(RequestCase, EveryScopeIsTriedEvenInARunThatIsTooNarrow) {
  const std::vector<ApiRequests> scopes(3, ScopeAroundFirstKill());
  EXPECT_EQ(StepsOfLists(WaysToRepeat(scopes, PauseAndTwoKills(), 2)[1]),
            (std::vector<std::string>{"1123", "1123", "1123"}));
}

TEST(RequestCase, AScriptHasTheFaultBetweenItsSteps) {
  const RequestWay way = WaysToRepeat({ScopeAroundFirstKill()}, PauseAndTwoKills(), 48)[1];
  EXPECT_EQ(StepsOfCase({way.lists.back(), way.common.scenario}), Json::parse(R"([
    {"text": "create"}, {"text": "a"}, {"note": "then: kill n3"}, {"text": "b"},
    {"note": "then: end kill"}, {"text": "c"}])"));
}

TEST(RecordedRequests, CountFromTheEndOfTheWarmUpAsTheScheduleDoes) {
  const std::string request = R"(p0: request({"scope":"a","kind":"set","text":"a"}) ok)";
  const History history =
      ParseNotation(R"(nemesis: info phase {"phase":"main"} | )" + request + " | +600ms | " +
                    request + R"( | nemesis: info phase {"phase":"heal","warm-up-ms":500})");
  const ApiRequests requests = RequestsOfHistory(history);
  EXPECT_EQ(requests.at(0).at, 0);
  EXPECT_EQ(requests.at(1).at, 103'000'000);
}

}  // namespace
}  // namespace cleave
