// Tests which runs share a column, what heads it, and how the table is printed.
#include "reports/comparison/comparison.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;

ComparedRun MakeRun(const std::string& target, const std::string& bug = "", uint64_t seed = 1) {
  SampleRun run = MakeSampleRun({.operations = 100, .verdict = bug.empty() ? "valid" : "invalid"});
  run.test.target = target;
  run.test.options.bug = bug;
  run.test.options.seed = seed;
  return {"store/" + target, run.test, JudgementFromJson(run.results),
          "store/" + target + "/report.html"};
}

TEST(Comparison, ColumnsAreHeadedByWhatDiffers) {
  const Comparison comparison = Compare({MakeRun("raft"), MakeRun("raft", "stale-read")});
  ASSERT_EQ(comparison.columns.size(), 2u);
  EXPECT_THAT(comparison.columns[0].title, ElementsAre("no bug"));
  EXPECT_THAT(comparison.columns[1].title, ElementsAre("bug stale-read"));
  EXPECT_THAT(comparison.same, testing::Contains("raft 0.1.0"));
}

TEST(Comparison, RunsThatDifferOnlyInTheirSeedsShareAColumn) {
  const Comparison comparison =
      Compare({MakeRun("raft", "", 1), MakeRun("paxos"), MakeRun("raft", "", 2)});
  ASSERT_EQ(comparison.columns.size(), 2u);
  EXPECT_THAT(comparison.columns[0].runs, ElementsAre(0, 2));
  EXPECT_EQ(comparison.rows[0].label, "runs");
  EXPECT_THAT(comparison.rows[0].cells, ElementsAre("2", "1"));
}

TEST(Comparison, AFewSeedsOfOneConfigurationAreSideBySide) {
  const Comparison comparison = Compare({MakeRun("raft", "", 7), MakeRun("raft", "", 8)});
  ASSERT_EQ(comparison.columns.size(), 2u);
  EXPECT_THAT(comparison.columns[1].title, ElementsAre("seed 8"));
  EXPECT_EQ(Compare(std::vector<ComparedRun>(10, MakeRun("raft"))).columns.size(), 1u);
}

TEST(Comparison, OtherWorkloadsAreComparedWithANote) {
  ComparedRun other = MakeRun("raft");
  other.test.options.workload = "set";
  EXPECT_THAT(ComparisonText(Compare({MakeRun("raft"), other})), HasSubstr("The workloads differ"));
}

TEST(Comparison, TheTextIsATableWhoseColumnsAreAligned) {
  const std::string text = ComparisonText(Compare({MakeRun("raft"), MakeRun("two-phase-commit")}));
  EXPECT_THAT(text, HasSubstr("\n                                   raft 0.1.0  "
                              "two-phase-commit 0.1.0\n"));
  EXPECT_THAT(text, HasSubstr("\n  throughput (ops/s)               900         900\n"));
  EXPECT_THAT(text, HasSubstr("\nDuring kill\n"));
  EXPECT_THAT(text, HasSubstr("\n  downtime, max                    0.81 s      0.81 s\n"));
}

TEST(Comparison, ARowHasOneUnitAndNamesTheColumnThatDidBetter) {
  std::vector<ComparedRun> runs = {MakeRun("raft"), MakeRun("paxos")};
  for (CheckResult& check : runs[1].results.results) {
    if (check.checker != "availability") continue;
    for (Json& fault : check.data["faults"]) fault["longest-gap-ms"] = 51;
    check.data["answers"] = 1;
  }
  const Comparison comparison = Compare(runs);
  const auto row = [&comparison](const std::string& label) {
    return *std::ranges::find(comparison.rows, label, &ComparedRow::label);
  };
  EXPECT_THAT(row("downtime, max").cells, ElementsAre(testing::EndsWith(" ms"), "51 ms"));
  EXPECT_EQ(row("downtime, max").best, 1u);
  EXPECT_EQ(row("throughput (ops/s)").best, 0u);
  EXPECT_EQ(row("availability").best, std::nullopt);
}

TEST(Comparison, NamesTheTimersThatAreNotTheStoresOwn) {
  ComparedRun etcd = MakeRun("etcd");
  CheckResult& failovers = etcd.results.results.emplace_back();
  failovers.checker = "failovers";
  failovers.data["changed-timers"].push_back("election-timeout 500 (default 1000)");
  EXPECT_THAT(Compare({MakeRun("raft"), etcd}).notes,
              ElementsAre("etcd was measured with election-timeout 500 (default 1000)."));
}

TEST(Comparison, ColumnsThatDoNotFitFollowBelow) {
  std::vector<ComparedRun> runs;
  for (const char* target : {"a", "b", "c", "d", "e", "f"}) {
    runs.push_back(MakeRun(target + std::string(20, 'x')));
  }
  const std::string text = ComparisonText(Compare(runs));
  for (size_t at = 0; at < text.size();) {
    const size_t end = text.find('\n', at);
    const std::string line = text.substr(at, end - at);
    EXPECT_TRUE(line.starts_with("All:") || line.size() <= 110u) << line;
    at = end + 1;
  }
  EXPECT_THAT(text, HasSubstr("fxxxx"));
}

TEST(Comparison, TextFromOutsideIsNoMarkup) {
  const ComparedRun hostile = MakeRun("<b>|x|</b>");
  const std::vector<ComparedRun> runs = {MakeRun("raft"), hostile};
  const Comparison comparison = Compare(runs);
  EXPECT_THAT(ComparisonMarkdown(comparison), HasSubstr("\\<b\\>\\|x\\|\\</b\\>"));
  const std::string page = ComparisonPage(comparison, runs);
  EXPECT_THAT(page, Not(HasSubstr("<b>|x")));
  EXPECT_THAT(page, HasSubstr("default-src 'none'"));
  EXPECT_THAT(page, Not(HasSubstr(" style=\"")));
  EXPECT_THAT(page, HasSubstr("<a href=\"store/raft/report.html\">"));
}

}  // namespace
}  // namespace cleave
