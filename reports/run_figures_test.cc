// Tests the figures that the section "What held" and the comparison show.
#include "reports/run_figures.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;

Json Struck(const char* fault, double unserved, const Json& recovery, bool alone) {
  return {{"fault", fault},
          {"longest-gap-ms", unserved},
          {"all-recovered-ms", recovery},
          {"alone", alone}};
}

Json Availability(const Json& faults) {
  const Json latency = {{"without-faults", {{"p50", 2.0}, {"p99", 9.0}}},
                        {"during", {{"kill", {{"p50", 4.0}, {"p99", 80.0}}}, {"pause", nullptr}}}};
  return {{"checker", "availability"},
          {"verdict", "valid"},
          {"data",
           {{"asked-ms", 2000.0},
            {"answers", 1500},
            {"served-share", 0.9996},
            {"latency-ms", latency},
            {"faults", faults}}}};
}

Judgement Results(const char* verdict, const Json& checker, const Json& faults = Json::array()) {
  return JudgementFromJson({{"verdict", verdict},
                            {"promise", "linearizable"},
                            {"checkers", {checker, Availability(faults)}}});
}

Json Register(const Json& holds) {
  return {{"checker", "linearizable"}, {"verdict", "valid"}, {"data", {{"holds", holds}}}};
}

TEST(MedianOf, LiesBetweenTheTwoValuesInTheMiddle) {
  EXPECT_EQ(MedianOf({103, 73}), 88);
  EXPECT_EQ(MedianOf({9, 1, 4}), 4);
}

TEST(RunFigures, EveryStrikeCountsAndAnOverlapIsMarked) {
  const RunFigures figures =
      FiguresOf(Results("valid", Register({"linearizable"}),
                        {Struck("kill", 300, 900, true), Struck("kill", 7000, 8000, false),
                         Struck("kill", 500, nullptr, true), Struck("pause", 40, 50, false)}));
  const FaultFigures& kill = *figures.Find("kill");
  EXPECT_EQ(kill.strikes.size(), 3u);
  EXPECT_TRUE(kill.overlapped());
  EXPECT_THAT(kill.Unserved(), ElementsAre(300, 7000, 500));
  EXPECT_THAT(kill.Recovery(), ElementsAre(900, 8000));  // the run ended before the third one
  EXPECT_THAT(kill.latency.slowest, ElementsAre(80.0));
  const FaultFigures& pause = *figures.Find("pause");
  EXPECT_THAT(pause.Unserved(), ElementsAre(40));
  EXPECT_THAT(pause.latency.median, IsEmpty());
  EXPECT_THAT(figures.answers_per_second, ElementsAre(750.0));
}

TEST(RunFigures, ALevelIsNeverInvented) {
  const Json bank = {{"checker", "bank"}, {"verdict", "valid"}, {"data", {{"reads", 7}}}};
  Json broken = bank;
  broken["verdict"] = "invalid";
  EXPECT_EQ(LevelWords(FiguresOf(Results("valid", Register({"linearizable"})))), "linearizable");
  EXPECT_EQ(LevelWords(FiguresOf(Results("valid", bank))), "–");
  EXPECT_EQ(LevelWords(FiguresOf(Results("invalid", broken))), "not linearizable");
  EXPECT_EQ(LevelWords(FiguresOf(Results("invalid", Register({"pram", "writes-follow-reads"})))),
            "pram, writes-follow-reads");
}

TEST(RunFigures, SayWhatWasLost) {
  const Json set = {
      {"checker", "set"},
      {"verdict", "invalid"},
      {"data", {{"lost", 12}, {"acknowledged", 3400}, {"anomalies", {{"lost", 12}}}}}};
  EXPECT_EQ(WrongWords(FiguresOf(Results("invalid", set))), "12 of 3,400 acknowledged lost");
  const Json stale = {{"checker", "linearizable"},
                      {"verdict", "invalid"},
                      {"anomaly-count", 5},
                      {"anomalies", {{{"name", "stale-read"}}, {{"name", "stale-read"}}}}};
  EXPECT_EQ(WrongWords(FiguresOf(Results("invalid", stale))), "5 × stale-read");
  EXPECT_EQ(WrongWords(FiguresOf(Results("valid", Register({"linearizable"})))), "nothing");
  EXPECT_EQ(WrongWords(FiguresOf(Results("unknown", Register(Json::array())))), "–");
}

TEST(RunFigures, SeveralRunsAddUp) {
  RunFigures all;
  for (const char* verdict : {"valid", "invalid", "valid"}) {
    all.Add(FiguresOf(Results(verdict, Register({"linearizable"}),
                              Json::array({Struck("kill", 300, 900, true)}))));
  }
  EXPECT_EQ(all.runs, 3u);
  EXPECT_EQ(VerdictWords(all), "valid in 2 of 3, invalid in 1");
  EXPECT_EQ(LevelWords(all), "linearizable");
  EXPECT_EQ(all.Find("kill")->strikes.size(), 3u);
  EXPECT_THAT(all.latency.median, ElementsAre(2.0, 2.0, 2.0));
}

TEST(RunFigures, ResultsOfAnyShapeAreRead) {
  const Json odd = {{"checker", "availability"}, {"data", {{"faults", {7, {{"fault", 7}}}}}}};
  for (const Json& json : {Json(), Json(7), Json::array({1}), Json{{"checkers", {1, odd}}}}) {
    EXPECT_THAT(FiguresOf(JudgementFromJson(json)).answers_per_second, IsEmpty());
    EXPECT_THAT(FiguresOf(JudgementFromJson(json)).faults, IsEmpty());
  }
}

TEST(RunFigures, TimesHaveTwoDigitsAndAUnitThatPeopleKnow) {
  EXPECT_EQ(ShortTime(0.42), "0.4 ms");
  EXPECT_EQ(ShortTime(41.4), "41 ms");
  EXPECT_EQ(ShortTime(823), "0.82 s");
  EXPECT_EQ(ShortTime(3210), "3.2 s");
  EXPECT_EQ(ShortTime(12'345), "12 s");
  EXPECT_EQ(ShortTime(180'000), "3 min");
}

TEST(RunFigures, OnlyAWholeIsAHundredPercent) {
  EXPECT_EQ(Percent(0.99999), "99.9 %");
  EXPECT_EQ(Percent(1), "100 %");
}

}  // namespace
}  // namespace cleave
