// Tests the first screen of a failed run.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "reports/sections.h"
#include "reports/timeline/violation.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string FirstScreenOf(const std::string& notation, int read, int stopped_at = -1) {
  Json results = ParseJson(R"({"checkers": [{"anomalies": [{"name": "lost",
      "operations": [{"index": 0}, {}], "detail": {"element": 1}}]}]})");
  results["checkers"][0]["anomalies"][0]["operations"][1]["index"] = read;
  TestRecord test;
  test.early.event = stopped_at;
  const History history = ParseNotation(notation);
  return RenderFirstViolation(
      {"/a run", history, test, nullptr, JudgementFromJson(results, history)});
}

TEST(FirstScreen, ShowsTheReadThatStoppedTheRunAndLabelsTheFinalRead) {
  const std::string html = FirstScreenOf(R"(p0: a1 ok | nemesis: info leader {"node":"n1"}
      nemesis: info start-kill {"nodes":["n1"]} | p1@n2: r=[] | nemesis: info stop-kill {}
      nemesis: info start-pause {} | nemesis: info phase {"phase":"final"} | p2@n3: r=[])",
                                         9, 5);
  EXPECT_THAT(html, HasSubstr(">n2 · process 1<"));
  EXPECT_THAT(html, HasSubstr("n3 · process 2 · final read"));
  EXPECT_THAT(html,
              HasSubstr("still active at the violation; the last known leader before it was n1"));
  EXPECT_THAT(html, HasSubstr("0.005 s</a><b>n2 answered <code>read"));
  EXPECT_THAT(html, Not(HasSubstr("chip kind-pause"))) << "it came later";
  EXPECT_THAT(html, HasSubstr("cleave replay &#39;/a run&#39; --on-failure hold"));
}

TEST(FirstScreen, TheRedLineIsOfTheFirstAnomalyEvenIfTheRunStoppedAtAnother) {
  const Json results = ParseJson(R"({"checkers": [{"anomalies": [
      {"operations": [{"index": 4}]}, {"operations": [{"index": 0}, {"index": 2}]}]}]})");
  const History history = ParseNotation("p0: w1 ok | p1: r=nil | p2@n3: r=7");
  TestRecord test;
  test.early.event = 3;
  EXPECT_THAT(
      RenderFirstViolation({"", history, test, nullptr, JudgementFromJson(results, history)}),
      HasSubstr("<b>n3 answered <code>read = 7"));
}

TEST(FirstScreen, TellsTwoSuspectsInNodesAndTimesAndFoldsTheNumbersOfEvents) {
  const Json results = ParseJson(R"({"checkers": [{"anomalies": [{"name": "stale-read",
      "explanation": "One of two.\nIt was called at event 4.", "detail": {"accused": [2, 4]},
      "operations": [{"index": 0}, {"index": 2}, {"index": 4}]}]}]})");
  const History history = ParseNotation("p0@n1: w1 ok | p1@n2: r=1 | p2@n3: r=2");
  const std::string html = RenderFirstViolation(
      {"", history, TestRecord(), nullptr, JudgementFromJson(results, history)});
  const size_t fold = html.find("The whole evidence");
  EXPECT_THAT(html.substr(0, fold), HasSubstr("Either marked result may be right, but not both"));
  EXPECT_THAT(html.substr(0, fold),
              HasSubstr("n3 got <code>read = 2</code>, and answered after 1"));
  EXPECT_THAT(html.substr(0, fold), Not(HasSubstr("at event 4")));
  EXPECT_THAT(html.substr(fold), HasSubstr("at event 4"));
}

TEST(FirstScreen, AStoryTellsEachFaultOnceAndHasALegend) {
  const Json results = ParseJson(R"({"checkers": [{"anomalies": [{"name": "stale-read",
      "operations": [{"index": 2}, {"index": 6}], "detail": {"story": {"steps": [
        {"time": 2000000, "kind": "client", "nodes": ["n1"], "text": "A write."},
        {"time": 4000000, "kind": "fault", "nodes": ["n1"], "text": "kill: n1"}]}}}]}]})");
  const History history =
      ParseNotation(R"(nemesis: info start-pause {} | nemesis: info stop-pause {}
      p0@n1: w1 ok | nemesis: info start-kill {"nodes":["n1"]} | nemesis: info stop-kill {}
      p1@n2: r=nil)");
  const std::string html = RenderFirstViolation(
      {"", history, TestRecord(), nullptr, JudgementFromJson(results, history)});
  const std::string story = html.substr(html.find("<table class=\"story\">"));
  EXPECT_THAT(story, testing::ContainsRegex("<caption>.* client<.* fault<.*</caption>.*"
                                            "pause .until 0.001 s.*A write.*kill: n1"));
  EXPECT_EQ(story.find("kill: n1"), story.rfind("kill: n1"));
  EXPECT_THAT(html, Not(HasSubstr("faults before it")));
  EXPECT_THAT(html, testing::ContainsRegex("<text[^>]*>kill")) << "the diagram names it";
}

TEST(FirstScreen, TheLogsOfALossOpenAtTheWriteAndNotAtTheFinalRead) {
  const Json results = ParseJson(R"({"checkers": [{"anomalies": [
      {"name": "lost-write", "operations": [{"index": 0}, {"index": 3}]}]}]})");
  const History history =
      ParseNotation(R"(p0: w1 ok | +14000ms | nemesis: info phase {"phase":"final"} | p1: r=nil)");
  const FirstViolation first =
      FirstViolationOf({"", history, TestRecord(), nullptr, JudgementFromJson(results, history)})
          .value_or(FirstViolation());
  EXPECT_EQ(first.focus, 1'000'000);
  EXPECT_EQ(first.moment, 14'004'000'000);
}

TEST(FirstScreen, APowerLossStandsWhereTheDataWasLost) {
  const std::string html = FirstScreenOf(
      R"(p0: a1 ok | nemesis: invoke start-power-loss {} | +300ms
      nemesis: info start-power-loss {"evidence":{"destroyed":{"a":{"at-ms":250}},"lost":{"a":{}}}}
      p1: r=[])",
      4);
  EXPECT_THAT(html, HasSubstr(">0.250 s</a>"));
  EXPECT_THAT(html, HasSubstr("it destroyed nothing on a"));
}

TEST(FirstScreen, ACrashPointStandsWhereItStruckAndAnUnsprungTrapNowhere) {
  const std::string arm = "nemesis: info start-crash-point {\"how\":\"kill\"} | +1000ms\n";
  const std::string html = FirstScreenOf(
      "p0: a1 ok\n" + arm + "nemesis: info stop-crash-point {}\n" + arm +
          R"(nemesis: info stop-crash-point {"evidence":{"place":"at`sync`","after-ms":765}}
             p1: r=[])",
      6);
  EXPECT_THAT(html, HasSubstr(">1.769 s</a><div><span class=\"chip kind-other\">at<code>sync<"));
  EXPECT_THAT(html, Not(HasSubstr("never struck")));
}

TEST(FirstScreen, FaultsStandInTheOrderInWhichTheyStruck) {
  const std::string html = FirstScreenOf(
      R"(p0: a1 ok | nemesis: info start-crash-point {"how":"kill"} | +100ms
         nemesis: info start-pause {} | +1000ms
         nemesis: info stop-crash-point {"evidence":{"place":"at`sync`","after-ms":765}}
         p1: r=[])",
      5);
  ASSERT_THAT(html, HasSubstr("<code>sync<"));
  EXPECT_LT(html.find("chip kind-pause"), html.rfind("<code>sync<"));
}

TEST(FirstScreen, AFaultWhoseHealingHasBegunIsNotCalledActive) {
  EXPECT_THAT(FirstScreenOf(R"(p0: a1 ok | nemesis: info start-kill {}
      nemesis: invoke stop-kill {} | p1: r=[] | nemesis: info stop-kill {})",
                            4),
              HasSubstr("being healed at the violation"));
}

TEST(FirstScreen, TheAuditShowsARequestAsItWasSent) {
  const Json results = ParseJson(R"({"checkers": [{"checker": "audit",
      "anomalies": [{"name": "diverged", "operations": [{"index": 0}]}]}]})");
  const History history = ParseNotation(R"(p0: k1.request({"text":"DEL,a","scope":"s"}) ok)");
  EXPECT_THAT(RenderFirstViolation(
                  {"", history, TestRecord(), nullptr, JudgementFromJson(results, history)}),
              HasSubstr("<code>DEL,a</code>"));
}

}  // namespace
}  // namespace cleave
