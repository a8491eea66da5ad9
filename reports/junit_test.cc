// Tests of junit.xml: CI reads the right verdicts, and the XML is always well-formed.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "reports/report.h"
#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string JUnit(const Json& results, std::optional<TestRecord> test = {}) {
  const History history = HistoryBuilder().Finish();
  return RenderJUnit({"", history, test, nullptr, JudgementFromJson(results, history)});
}

Json One(const char* verdict, const std::string& reason) {
  return {{"verdict", verdict},
          {"checkers", {{{"checker", "linearizable"}, {"verdict", verdict}, {"reason", reason}}}}};
}

TEST(JUnit, InvalidIsAFailureWithItsEvidence) {
  Json results = One("invalid", "key x");
  results["checkers"][0]["anomalies"] = {{{"name", "stale-read"},
                                          {"explanation", "A read was too old.\nEvent 7."},
                                          {"operations", {{{"index", 2}}}}}};
  const History history = ParseNotation("p0: w2 ok | p3: r=1");
  const std::string xml =
      RenderJUnit({"", history, {}, nullptr, JudgementFromJson(results, history)});
  EXPECT_THAT(xml, HasSubstr("failures=\"1\" errors=\"0\""));
  EXPECT_THAT(xml, HasSubstr("event 2, process 3: read = 1 (ok)"));
  EXPECT_THAT(xml, HasSubstr("message=\"A read was too old. (key x)\""));
}

TEST(JUnit, UnknownIsAnError) {
  EXPECT_THAT(JUnit(One("unknown", "out of time")), HasSubstr("failures=\"0\" errors=\"1\""));
}

TEST(JUnit, VacuousIsAFailureOfItsOwnType) {
  EXPECT_THAT(JUnit(One("vacuous", "no fault")), HasSubstr("<failure type=\"vacuous\""));
}

TEST(JUnit, EveryRunHasItsOwnNameSoThatDashboardsDoNotMergeThem) {
  TestRecord test;
  test.target = "etcd";
  test.options.workload = "set";
  test.options.seed = 7;
  const std::string xml = JUnit(One("valid", ""), test);
  EXPECT_THAT(xml, HasSubstr("<testsuite name=\"cleave.etcd.set.seed-7\""));
  EXPECT_THAT(xml, HasSubstr("<testcase classname=\"cleave.etcd.set.seed-7\""));
}

TEST(JUnit, AFaultThatHadNoTimeBeforeTheLastOperationIsNoFailure) {
  HistoryBuilder builder;
  ASSERT_EQ(builder.Add({.value = kNull}), std::nullopt);
  TestRecord test;
  test.options.ops = 1;
  const History history = builder.Finish();
  const std::string xml =
      RenderJUnit({"", history, test, nullptr,
                   JudgementFromJson(One("vacuous", "kill never started"), history)});
  EXPECT_THAT(xml, HasSubstr("failures=\"0\" errors=\"0\" skipped=\"1\""));
  EXPECT_THAT(xml, HasSubstr("<skipped type=\"vacuous\" message=\"kill never started\""));
  test.options.ops = 2;  // the time limit came first
  EXPECT_THAT(
      RenderJUnit({"", history, test, nullptr, JudgementFromJson(One("vacuous", ""), history)}),
      HasSubstr("failures=\"1\""));
}

TEST(JUnit, ValidIsASuccess) {
  EXPECT_THAT(JUnit(One("valid", "")), HasSubstr("failures=\"0\" errors=\"0\""));
}

TEST(JUnit, ARunWithoutResultsIsAnError) {
  EXPECT_THAT(JUnit(nullptr), HasSubstr("errors=\"1\""));
  EXPECT_THAT(JUnit({{"checkers", 7}}), HasSubstr("errors=\"1\""));
}

TEST(JUnit, OptionsAreProperties) {
  TestRecord test;
  test.options.seed = 42;
  EXPECT_THAT(JUnit(One("valid", ""), test), HasSubstr("<property name=\"seed\" value=\"42\"/>"));
}

TEST(JUnit, ARunThatWasJudgedByAnotherPromiseNamesOnlyThatOne) {
  TestRecord test;
  test.options.consistency = "linearizable";
  Json results = One("valid", "");
  results["promise"] = "sequential";
  const std::string xml = JUnit(results, test);
  EXPECT_THAT(xml, HasSubstr("<property name=\"promise\" value=\"sequential\"/>"));
  EXPECT_THAT(xml, Not(HasSubstr("value=\"linearizable\"")));
}

TEST(JUnit, SeveralHistoriesShareADocumentAndAnUnreadableOneIsAnError) {
  const History history = HistoryBuilder().Finish();
  JUnitDocument document;
  document.Add(
      {"", history, {}, nullptr, JudgementFromJson(One("valid", ""), history), "good.edn"});
  document.Add(
      {"", history, {}, nullptr, JudgementFromJson(One("invalid", "key x"), history), "bad.edn"});
  document.AddError("torn.edn", "torn.edn:2: malformed");
  const std::string xml = document.Render();
  // The schema of Jenkins allows no "skipped" here.
  EXPECT_THAT(xml, HasSubstr(R"(<testsuites tests="3" failures="1" errors="1" time="0.000">)"));
  EXPECT_THAT(xml,
              HasSubstr("<testsuite name=\"good.edn\" tests=\"1\" failures=\"0\" errors=\"0\""));
  EXPECT_THAT(xml,
              HasSubstr("<testsuite name=\"bad.edn\" tests=\"1\" failures=\"1\" errors=\"0\""));
  EXPECT_THAT(xml, HasSubstr("message=\"torn.edn:2: malformed\""));
}

TEST(JUnit, ForbiddenCharactersAreReplaced) {
  const std::string xml = JUnit(One("invalid", std::string("a\0b\x01<&\"\xFF\xEF\xBF\xBF", 11)));
  EXPECT_THAT(xml, HasSubstr("a␀b␁&lt;&amp;&quot;\xEF\xBF\xBD\xEF\xBF\xBD"));
  for (const char c : xml) EXPECT_TRUE(static_cast<unsigned char>(c) >= 0x20 || c == '\n');
}

}  // namespace
}  // namespace cleave
