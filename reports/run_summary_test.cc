// The summaries of results that need no real judge. reports/screen has those of runs.
#include "reports/run_summary.h"

#include <gmock/gmock.h>

#include "harness/history/notation.h"
#include "reports/banner.h"

namespace cleave {
namespace {

std::string ConsequenceOfLevels(const std::string& promise, const std::string& broken,
                                const std::string& beyond = "") {
  const Json results = ParseJson(R"({"verdict": "invalid", "promise": ")" + promise + R"(",
      "checkers": [{"checker": "append", "verdict": "invalid", "data": {"not": [")" +
                                 broken + R"("], "beyond-promise": [")" + beyond + R"("]},
                    "anomalies": [{"name": "G2-item", "explanation": "A cycle."}]}]})");
  return Summarize({"", ParseNotation("p0: w1 ok"), {}, nullptr, JudgementFromJson(results)})
      .consequence;
}

TEST(RunSummary, NamesTheWeakestBrokenLevel) {
  EXPECT_EQ(ConsequenceOfLevels("strict-serializable", "repeatable-read"),
            "The history is not even serializable.");
  EXPECT_EQ(ConsequenceOfLevels("serializable", "repeatable-read"),
            "The history is not serializable.");
  EXPECT_EQ(ConsequenceOfLevels("strong-snapshot-isolation", "repeatable-read", "repeatable-read"),
            "The history violates strong-snapshot-isolation.");
  EXPECT_EQ(ConsequenceOfLevels("serializable", "read-committed"),
            "The history violates even read-committed.");
  EXPECT_EQ(ConsequenceOfLevels("repeatable-read", "repeatable-read"),
            "The history violates repeatable-read.");
}

TEST(RunSummary, AMigrationCountsItsRowsAndDoesNotCallItsWritesUnchecked) {
  const Json results = ParseJson(R"({"verdict": "valid", "checkers": [
      {"checker": "migration", "verdict": "valid", "data": {"compared-rows": 756},
       "unchecked": [{"subject": "the table tickets"}]},
      {"checker": "recovery", "verdict": "valid", "unchecked": [{"subject": "writes"}]}]})");
  const RunSummary summary = Summarize(
      {"", ParseNotation("p0: w1 ok"), TestRecord(), nullptr, JudgementFromJson(results)});
  EXPECT_EQ(summary.headline, "All 756 compared rows arrived at the destination.");
  EXPECT_THAT(summary.unchecked, testing::ElementsAre("the table tickets"));
  EXPECT_EQ(ToJson(SummaryFromJson(ToJson(summary))), ToJson(summary));
}

TEST(RunSummary, TheBannerCountsAMismatchApartFromTheFailures) {
  const History history = ParseNotation("p0: c1>2 mismatch | p0: c1>2 mismatch | p0: w1 fail down");
  EXPECT_THAT(BannerOfReport({"", history, {}, nullptr, Judgement::None()}),
              testing::ContainsRegex(">2<[^0-9]*cas met another value[^0-9]*>1<[^0-9]*fail"));
}

}  // namespace
}  // namespace cleave
