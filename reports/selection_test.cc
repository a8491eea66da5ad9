// Tests the reports of long runs, with small limits: what they keep, count, and say.
#include "reports/selection.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cmath>

#include "reports/drawing/histogram.h"
#include "reports/facts.h"
#include "reports/html.h"
#include "reports/report.h"
#include "reports/sections.h"
#include "reports/testing/sample_run.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

const SampleRun& LongSample() {
  static const SampleRun run = MakeSampleRun({.operations = 30'000, .verdict = "invalid"});
  return run;
}

ReportInput LongInput() {
  const SampleRun& run = LongSample();
  return {"", run.history, run.test, run.schedule, JudgementFromJson(run.results, run.history)};
}

bool IsSelected(const Selection& selection, size_t operation) {
  return std::binary_search(selection.operations.begin(), selection.operations.end(), operation);
}

/// Round r has a fault and ten reads, with the events 24r to 24r + 23. The fault is a kill, but in
/// round 333 a pause that does not heal. Each round has its own key, but round 901 has that of 77.
History ThousandFaults() {
  HistoryBuilder builder;
  for (int round = 0; round < 1000; ++round) {
    for (const std::string verb : {"start-", "stop-"}) {
      const Json value = {{"evidence", {{"healed", round != 333}}}};
      RawEvent event{.process = kNemesis,
                     .function = builder.Function(verb + (round == 333 ? "pause" : "kill")),
                     .value = builder.values().FromJson(value)};
      builder.Add(event);
      event.type = EventType::kInfo;
      builder.Add(event);
    }
    for (int i = 0; i < 10; ++i) {
      builder.Add({.key = builder.values().Int(round == 901 ? 77 : round)});
      builder.Add({.type = EventType::kOk});
    }
  }
  return builder.Finish();
}

Judgement AnomalyInRound901() {
  return JudgementFromJson(
      ParseJson(R"({"checkers": [{"anomalies": [{"operations": [{"index": 21628}]}]}]})"),
      ThousandFaults());
}

TEST(LongReport, KeepsTheOperationsAroundAnomaliesAndFaults) {
  const History& history = LongSample().history;
  const Judgement results = LongInput().results;
  const Selection selection = SelectOperations(history, results, 6000);
  EXPECT_TRUE(selection.every_fault);
  EXPECT_LT(selection.operations.size(), 7000u);
  const auto operations = history.operations();
  std::vector<std::pair<int64_t, int64_t>> wanted = {{0, 10}};  // an event, and a distance
  for (const FaultEvent& event : history.faults()) wanted.emplace_back(event.position, 20);
  for (const auto& [check, anomaly] : AnomaliesOf(results)) {
    for (const uint32_t i : anomaly->operations) {
      wanted.emplace_back(operations[i].call, 400);
    }
  }
  for (size_t i = 0; i < operations.size(); ++i) {
    if (IsSelected(selection, i)) continue;
    const Operation& op = operations[i];
    for (const auto& [event, distance] : wanted) {
      ASSERT_GT(std::abs(op.call - event), distance);
      ASSERT_FALSE(op.call < event && event < op.ret && op.ret != kNever) << "it was open then";
    }
  }
  EXPECT_TRUE(IsSelected(selection, operations.size() - 1));
}

TEST(LongReport, KeepsARareFaultAndTheOldOperationsOfAnAnomalysKey) {
  const Selection selection = SelectOperations(ThousandFaults(), AnomalyInRound901(), 1200);
  EXPECT_FALSE(selection.every_fault);
  EXPECT_TRUE(IsSelected(selection, 3330));
  EXPECT_TRUE(IsSelected(selection, 770));
  EXPECT_FALSE(IsSelected(selection, 769));
}

TEST(LongReport, ListsTheFaultsThatMatterAndSaysThatThereAreMore) {
  const History history = ThousandFaults();
  EXPECT_THAT(SelectFaults(history, AnomalyInRound901(), FaultSpans(history), 9),
              ::testing::ElementsAre(333, 894, 895, 896, 897, 898, 899, 900, 901));
  const std::string page = RenderReport({"", history, {}, {}, Judgement::None()}, {.faults = 500});
  EXPECT_THAT(page, HasSubstr("shows 300 of 1,000 rows"));
  EXPECT_THAT(page, HasSubstr("draw only 500 of 1,000 faults"));
  EXPECT_THAT(page, HasSubstr(Figure("1,000", "faults")));
}

TEST(LongReport, FitsItsLimitWithTheTotalsOfTheWholeRun) {
  const ReportInput input = LongInput();
  EXPECT_THAT(RenderReport(input), Not(HasSubstr("too long for one page")));
  for (const size_t bytes : {250'000, 500'000}) {
    const std::string page = RenderReport(input, {.bytes = bytes});
    EXPECT_LE(page.size(), bytes);
    EXPECT_GT(page.size(), bytes / 2);
    EXPECT_THAT(page, HasSubstr(" of its 30,000 operations"));
    EXPECT_THAT(page, HasSubstr(RenderStatistics(input)));
    EXPECT_THAT(page, HasSubstr(RenderEvidence(input)));
  }
}

TEST(LongReport, ASectionThatIsTooLargeGivesWayToANote) {
  ReportInput input = LongInput();
  input.test->warnings.assign(10'000, std::string(100, 'w'));
  const std::string page = RenderReport(input, {.bytes = 800'000});
  EXPECT_LE(page.size(), 800'000u);
  EXPECT_THAT(page, HasSubstr("This section is left out"));
  EXPECT_THAT(page, HasSubstr(RenderEvidence(input)));
}

TEST(LongReport, TheHistogramHasEveryLatencyWithinThreePercent) {
  const History& history = LongSample().history;
  const RunHistogram histogram = HistogramOf(history);
  std::vector<std::pair<size_t, double>> exact;  // a row, and a latency
  for (size_t i = 0; i < history.operations().size(); ++i) {
    const auto [call, ret] = history.times()[i];
    const Operation& op = history.operations()[i];
    const auto outcome = static_cast<int>(op.mismatch ? Outcome::kOk : op.outcome);
    exact.emplace_back(call / histogram.width * 3 + outcome, ret - call);
  }
  std::sort(exact.begin(), exact.end());
  size_t next = 0;
  for (size_t cell = 0; cell < histogram.latencies.size(); ++cell) {
    for (uint32_t n = 0; n < histogram.latencies[cell]; ++n, ++next) {
      const auto bucket = static_cast<double>(cell % RunHistogram::kBuckets);
      ASSERT_EQ(exact.at(next).first, cell / RunHistogram::kBuckets);
      ASSERT_NEAR(std::pow(10, bucket / RunHistogram::kPerDecade) / exact[next].second, 1, 0.03);
    }
  }
  EXPECT_EQ(next, exact.size());
}

}  // namespace
}  // namespace cleave
