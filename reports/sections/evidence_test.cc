// Tests of the pictures of anomalies: the page says first what went wrong, and shows what matters.
#include "reports/sections/evidence.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "reports/report.h"
#include "reports/sections.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

/// An anomaly that cites operations by the events of their invocations.
Json AnomalyOf(const char* name, const char* explanation, const std::vector<int>& events) {
  Json operations = Json::array();
  for (const int event : events) operations.push_back({{"index", event}});
  return {{"name", name}, {"explanation", explanation}, {"operations", operations}};
}

Json ResultsWith(const std::vector<Json>& anomalies) {
  return {{"verdict", "invalid"},
          {"checkers",
           {{{"checker", "linearizable"},
             {"verdict", "invalid"},
             {"reason", "2 of 9 keys"},
             {"anomaly-count", anomalies.size()},
             {"anomalies", Json(anomalies)}}}}};
}

std::string EvidenceOf(const History& history, const std::vector<Json>& anomalies) {
  return RenderFirstViolation(
      {"", history, {}, nullptr, JudgementFromJson(ResultsWith(anomalies), history)});
}

TEST(Evidence, TheHeadOfThePageSaysWhatHappenedInOneSentence) {
  const History history = ParseNotation("p0: w1 ok | p1: r=nil");
  const Json results =
      ResultsWith({AnomalyOf("stale-read", "A read was stale.\nEvent 2.", {0, 2})});
  const std::string page =
      RenderReport({"", history, {}, nullptr, JudgementFromJson(results, history)});
  EXPECT_THAT(page, HasSubstr("<span class=\"headline\">A read was stale.</span></h1>"));
  EXPECT_EQ(page.find("A read was stale."), page.rfind("A read was stale."));
  EXPECT_THAT(page, HasSubstr("<p class=\"explanation\">Event 2.</p>"));
}

TEST(Evidence, TheDiagramMarksThoseThatTheSentenceBlames) {
  const History history = ParseNotation("p0: w1 ok | p1: r=nil | p2: r=1");
  Json anomaly = AnomalyOf("stale-read", "", {0, 2, 4});
  anomaly["detail"] = ParseJson(R"({"accused": [2], "partial": [
      {"order": [{"event": 0, "state": "1"}], "stuck": [{"event": 4}]}]})");
  const std::string html = EvidenceOf(history, {anomaly});
  EXPECT_THAT(html, HasSubstr("accused\"><title>read = null"));
  EXPECT_THAT(html, Not(HasSubstr("accused\"><title>read = 1")));
  EXPECT_THAT(html, HasSubstr("fill=\"none\"")) << "Jenkins blocks the style sheet";
}

TEST(Evidence, TheReadThatMissedALostWriteIsMarkedBesideTheValueThatItShouldHave) {
  const History history = ParseNotation("p0: w1 ok | p0: w2 ok | p2: r=2 | +6000ms | p1: r=1");
  Json diverged = ResultsWith({AnomalyOf("diverged", "", {2, 4, 6})});
  diverged["checkers"][0]["checker"] = "read-back";
  for (const Json& results : {ResultsWith({AnomalyOf("lost", "", {2, 6})}), diverged}) {
    const std::string html =
        RenderFirstViolation({"", history, {}, nullptr, JudgementFromJson(results, history)});
    EXPECT_THAT(html, HasSubstr("accused\"><title>read = 1"));
    EXPECT_EQ(html.find(" accused\""), html.rfind(" accused\""));
    EXPECT_THAT(html, HasSubstr(">only 2</text>"));
    EXPECT_THAT(html, HasSubstr(">+6 s</text>"));
  }
}

TEST(Evidence, AnAnomalyThatStandsForManyIsNotCalledTheOnlyOneExplained) {
  const History history = ParseNotation("p0: a1 ok | p1: r=[]");
  Json results = ResultsWith({AnomalyOf("lost", "3 elements are lost.", {0, 2})});
  Json& checker = results["checkers"][0];
  checker["anomaly-count"] = 5;
  checker["anomalies"][0]["detail"] = ParseJson(R"({"element": 1, "count": 3})");
  const std::string html =
      RenderReport({"", history, {}, nullptr, JudgementFromJson(results, history)});
  EXPECT_THAT(html, HasSubstr("2 more anomalies were found"));
  EXPECT_THAT(html, HasSubstr("class=\"op ok accused\"")) << "the read without the element";
}

TEST(Evidence, TwoOperationsNeedNoOrder) {
  const History history = ParseNotation("p0: w1 ok | p1: r=nil | p2: r=1");
  const Json partial = ParseJson(R"([{"order": [{"event": 0, "state": "1"}],
                                      "stuck": [{"event": 2, "why": "the register holds 1"}]}])");
  Json two = AnomalyOf("stale-read", "Two.", {0, 2}), three = AnomalyOf("x", "Three.", {0, 2, 4});
  two["detail"]["partial"] = three["detail"]["partial"] = partial;
  EXPECT_THAT(EvidenceOf(history, {two}), Not(HasSubstr("longest")));
  EXPECT_THAT(EvidenceOf(history, {two}), HasSubstr("class=\"op ok accused\""));
  EXPECT_THAT(EvidenceOf(history, {three}), HasSubstr("The longest order"));
}

}  // namespace
}  // namespace cleave
