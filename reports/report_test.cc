// Tests of the whole page: it escapes all text from outside, loads nothing, and accepts malformed
// input.
#include "reports/report.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>

#include "harness/base/temporary_directory_test.h"
#include "reports/registry.h"
#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

std::string Render(const SampleRun& run, const std::filesystem::path& directory = "") {
  return RenderReport({directory, run.history, run.test, run.schedule,
                       JudgementFromJson(run.results, run.history)});
}

class Hostile : public ::testing::TestWithParam<std::string> {};

TEST_P(Hostile, TextStaysTextEverywhere) {
  const TemporaryDirectory directory;
  const SampleOptions options{.operations = 300, .verdict = "invalid", .hostile = GetParam()};
  WriteSampleLogs(options, directory.path());
  const std::string page = Render(MakeSampleRun(options), directory.path());
  EXPECT_THAT(page, Not(HasSubstr("<script>alert")));
  EXPECT_THAT(page, Not(HasSubstr("<img src=x")));
  EXPECT_FALSE(std::regex_search(page, std::regex("[^\\\\]\" onclick=")));  // \" in JSON is no end
  // The page has exactly its own <script> elements, so no text began or ended one.
  const auto count = [&](const std::string& pattern) {
    const std::regex regex(pattern);
    return std::distance(std::sregex_iterator(page.begin(), page.end(), regex),
                         std::sregex_iterator());
  };
  EXPECT_EQ(count("<script"), count("</script>"));
  EXPECT_EQ(count("<script"), 1 + 18 + 2);  // data, columns, code
  EXPECT_FALSE(Json(page).dump().empty());  // valid UTF-8, or this throws
}
INSTANTIATE_TEST_SUITE_P(
    Report, Hostile,
    ::testing::Values("</script><script>alert(1)</script>", "\" onclick=\"alert(1)\" x='",
                      "<img src=x onerror=alert(1)>", "]]></pre></details><!--",
                      "\xFF\xFE\xC0 broken \xED\xA0\x80", std::string("nul\0here", 8)));

TEST(Report, LoadsNothing) {
  const std::string page = Render(MakeSampleRun({.operations = 300, .verdict = "invalid"}));
  EXPECT_FALSE(std::regex_search(page, std::regex("(src|href)=\"(https?:)?//")));
  EXPECT_THAT(page, HasSubstr("default-src 'none'"));
  EXPECT_THAT(page, Not(HasSubstr(" style=\"")));  // the policy would drop it
}

TEST(Report, HasEverySection) {
  const TemporaryDirectory directory;
  WriteSampleLogs({}, directory.path());
  SampleRun run = MakeSampleRun({.operations = 300, .verdict = "invalid"});
  run.results["health"] =
      ParseJson(R"({"resources": {"n1": {"descriptors": {"first": 9, "last": 70, "peak": 70}}}})");
  const std::string page = Render(run, directory.path());
  EXPECT_THAT(page, HasSubstr("9 → 70"));
  for (const Section& section : Sections()) {
    if (section.name == std::string_view("migration")) continue;  // the sample is none
    if (section.name == std::string_view("failovers")) continue;  // nor has it any
    if (section.name == std::string_view("responses")) continue;  // nor a target file
    EXPECT_THAT(page, HasSubstr("<section id=\"" + std::string(section.name) + "\""))
        << section.name;
  }
}

TEST(Report, TheFirstLineHasTheVersionAndTheChangedOptions) {
  SampleRun run = MakeSampleRun({.operations = 50, .verdict = "invalid"});
  run.test.target_version = "3.4";
  run.test.options.bug = "";
  run.test.options.command = {"cleave", "test", "--serializable", "--set", "quorum=1"};
  run.test.options.target_flags = {{"serializable", "true"}, {"quorum", "1"}};
  EXPECT_THAT(Render(run), testing::ContainsRegex(
                               " 3.4 · register · <code>(--set quorum=1 --serializable)</code>"));
}

TEST(Report, EqualInputGivesAnEqualPage) {
  EXPECT_EQ(Render(MakeSampleRun({.operations = 300})), Render(MakeSampleRun({.operations = 300})));
}

TEST(Report, ShowsTheLongestValidOrder) {
  const std::string page = Render(MakeSampleRun({.operations = 300, .verdict = "invalid"}));
  EXPECT_THAT(page, HasSubstr("The longest order"));
  EXPECT_THAT(page, HasSubstr("read = 1 cannot follow: the register holds 2"));
  EXPECT_THAT(page, HasSubstr("class=\"tick\""));
  EXPECT_THAT(page, Not(HasSubstr("&quot;partial&quot;")));  // it is already shown above
}

TEST(Report, PartialOrdersOfTheWrongShapeAreLeftOut) {
  SampleRun run = MakeSampleRun({.operations = 300, .verdict = "invalid"});
  Json& partial = run.results["checkers"][0]["anomalies"][1]["detail"]["partial"];
  for (const Json& wrong :
       {Json(7), Json::array(), Json::array({1, nullptr}), Json::array({{{"order", 5}}}),
        Json::array({{{"order", {{{"event", 1'000'000}, {"state", 7}}, 3, {{"event", -1}}}},
                      {"stuck", {{{"event", "x"}}}}}})}) {
    partial = wrong;
    EXPECT_THAT(Render(run), HasSubstr("</html>")) << wrong;
  }
}

TEST(Report, ShowsWarningsAboutTheHistory) {
  SampleRun run = MakeSampleRun({.operations = 300});
  run.results["checkers"][0]["data"] = {
      {"lint", {{{"name", "retry"}, {"text", "sent <again>"}, {"operations", {0}}}, 7}}};
  EXPECT_THAT(Render(run), HasSubstr("<p class=\"note\">sent &lt;again&gt;</p>"));
}

TEST(Report, ShowsTheRolesOfNodes) {
  SampleRun run = MakeSampleRun({.operations = 10});
  run.test.roles = {{"monitor", {"n1"}}, {"data", {"n2", "n3"}}};
  EXPECT_THAT(Render(run), HasSubstr("data: n2, n3; monitor: n1"));
}

TEST(Report, LogsAreCutToTheirLastLines) {
  const TemporaryDirectory directory;
  WriteSampleLogs({}, directory.path());
  const std::string page = Render(MakeSampleRun({.operations = 30}), directory.path());
  EXPECT_THAT(page, HasSubstr("499 INFO"));
  EXPECT_THAT(page, Not(HasSubstr(" 200 INFO")));
  EXPECT_THAT(page, HasSubstr("href=\"nodes/n1/raft.log\""));
}

TEST(Report, SurvivesFilesOfTheWrongShape) {
  const History history = HistoryBuilder().Finish();
  for (const Json& json :
       {Json(), Json(7), Json("x"), Json::array({1, "a", nullptr}), Json::object(),
        Json{{"checkers", {1, {{"anomalies", {2, {{"operations", 3}}}}}}},
             {"faults", {4}},
             {"verdict", 6}}}) {
    EXPECT_THAT(RenderReport({"", history, {}, json, JudgementFromJson(json, history)}),
                HasSubstr("</html>"));
    EXPECT_THAT(RenderJUnit({"", history, {}, json, JudgementFromJson(json, history)}),
                HasSubstr("</testsuites>"));
  }
}

TEST(Report, HistoryWithoutTimesIsDrawnByPosition) {
  HistoryBuilder builder;
  RawEvent event{.value = kNull};
  ASSERT_EQ(builder.Add(event), std::nullopt);
  event.type = EventType::kOk;
  ASSERT_EQ(builder.Add(event), std::nullopt);
  const History history = builder.Finish();
  const std::string page = RenderReport({"", history, {}, nullptr, Judgement::None()});
  EXPECT_THAT(page, HasSubstr("\"clock\":\"position\""));
  EXPECT_THAT(page, Not(HasSubstr("id=\"charts\"")));
}

TEST(Report, AHistoryOfAnotherToolHasNoSectionsOfARun) {
  const TemporaryDirectory directory;  // its files are not of this history
  WriteSampleLogs({}, directory.path());
  std::ofstream(directory.path() / "test.json") << "{}";
  const std::filesystem::path before = std::filesystem::current_path();
  std::filesystem::current_path(directory.path());
  HistoryBuilder builder;
  builder.Add({.value = kNull});
  const History history = builder.Finish();
  const std::string page =
      RenderReport({"", history, {}, nullptr, Judgement::None(), "<skew>.edn"});
  std::filesystem::current_path(before);
  EXPECT_THAT(page, HasSubstr("<p class=\"what\">&lt;skew&gt;.edn</p>"));
  for (const char* absent : {"id=\"logs\"", "id=\"faults\"", "id=\"run\"", "test.json",
                             "<dt>Files</dt>", "Median", "cleave report RUN"}) {
    EXPECT_THAT(page, Not(HasSubstr(absent)));
  }
}

TEST(Report, AFileThatCannotBeWrittenIsNamed) {
  const SampleRun run = MakeSampleRun({.operations = 10});
  const ReportInput input{"", run.history, run.test, run.schedule,
                          JudgementFromJson(run.results, run.history)};
  try {
    WriteReport(input, "/nonexistent/report.html");
    FAIL();
  } catch (const std::system_error& error) {
    EXPECT_THAT(error.what(), HasSubstr("/nonexistent/report.html"));
  }
}

TEST(Report, SaysWhyARunStoppedEarly) {
  SampleRun run = MakeSampleRun({.operations = 50, .verdict = "invalid"});
  run.test.violation = "stale-read of key \"k<1>\" at event 9";
  EXPECT_THAT(Render(run), HasSubstr("Stopped at the first violation"));
  EXPECT_THAT(Render(run), HasSubstr("k&lt;1&gt;"));
  run.test.options.keep_going = true;
  EXPECT_THAT(Render(run), Not(HasSubstr("Stopped at the first violation")));
}

TEST(Report, ShowsWhatPeopleShouldKnowBesidesTheVerdict) {
  SampleRun run = MakeSampleRun({.operations = 50});
  run.test.warnings = {"the key k<1> was blocked"};
  EXPECT_THAT(Render(run), HasSubstr("<p class=\"note\">the key k&lt;1&gt; was blocked</p>"));
}

}  // namespace
}  // namespace cleave
