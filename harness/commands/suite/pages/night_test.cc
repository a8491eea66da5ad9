// Tests what the runs of a night add up to, and that all outputs say so.
#include <gmock/gmock.h>

#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/trend_grid.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

TEST(Night, ABuildIsTheSameInAnotherCheckoutAndUnderAnotherInterpreter) {
  const auto build = [](const std::string& folder, const char* python, const char* module) {
    const Json own = {{folder + "/kv.py", "1"}, {folder + "/lib/log.py", module}};
    const Json seen = {{"files", {{"/usr/bin/python3", python}}}, {"own", own}};
    return BuildOfTest(
        {{"target", {{"build", seen}}}, {"options", {{"target", folder + "/kv.json"}}}});
  };
  EXPECT_THAT(ChangedParts(build("/a", "1", "1"), build("/b/c", "2", "1")), testing::IsEmpty());
  EXPECT_THAT(ChangedParts(build("/a", "1", "1"), build("/b/c", "1", "2")),
              ElementsAre("lib/log.py"));
}

TEST(Night, TheWorstRunDecidesTheExitCodeAndJUnitAgrees) {
  const std::map<std::string, int> codes = {{"pp", 0},   {"pk", 0}, {"oo", 0}, {"pm", 0},
                                            {"mm", 1},   {"m-", 2}, {"p-", 2}, {"pu", 2},
                                            {"ue", 255}, {"ef-", 1}};
  for (const auto& [runs, code] : codes) {
    const Night night = SampleNight({runs});
    EXPECT_EQ(DigestNight(night).exit_code, code) << runs;
    EXPECT_EQ(
        NightJUnit(DigestNight(night)).contains(R"(failures="0" errors="0")"),
        code == 0)
        << runs;
  }
}

TEST(Night, JUnitTimesHaveTheThreeDecimalsThatJenkinsAllows) {
  const Night night = SampleNight({"pm"});
  const std::string xml = NightJUnit(DigestNight(night));
  EXPECT_THAT(xml, testing::ContainsRegex(R"(time="[0-9]+\.[0-9]{3}")"));
  EXPECT_THAT(xml, Not(testing::ContainsRegex(R"(time="[0-9]+\.[0-9]{4})")));
}

TEST(Night, TheBudgetMayCutSeedsButNoTest) {
  for (const auto& [runs, code] : std::map<std::string, int>{{"p-", 0}, {"--", 2}, {"m-", 1}}) {
    Night night = SampleNight({"pp", runs});
    night.out_of_budget = true;
    EXPECT_EQ(DigestNight(night).exit_code, code) << runs;
  }
}

TEST(Night, ACanaryMayDemandAShareOfItsRuns) {
  for (const auto& [runs, code] : std::map<std::string, int>{{"ppppm", 0}, {"pppmm", 1}}) {
    Night night = SampleNight({runs});
    night.tests[0].at_least = 0.8;
    EXPECT_EQ(DigestNight(night).exit_code, code) << runs;
  }
}

TEST(Night, ShardsShareAllRunsEvenly) {
  Night night = SampleNight({"---", "-", "-----", "--"});
  for (night.shards = 1; night.shards < 14; ++night.shards) {
    std::set<std::pair<size_t, uint64_t>> all;
    for (night.shard = 1; night.shard <= night.shards; ++night.shard) {
      const size_t before = all.size();
      const auto seeds = SeedsOfShard(night);
      for (size_t test = 0; test < seeds.size(); ++test) {
        for (const uint64_t seed : seeds[test]) EXPECT_TRUE(all.emplace(test, seed).second);
      }
      EXPECT_LE(all.size() - before, (10 + night.shards) / night.shards);
    }
    EXPECT_EQ(all.size(), 11U);
  }
}

TEST(Night, AChangeNamesTheArgumentsAndTheVersionThatDiffer) {
  Night before = SampleNight({"p"}), now = SampleNight({"f"});
  before.tests[0].arguments = "raft --rate 100 --nodes 3";
  now.tests[0].arguments = "raft --nodes 3 --rate 200";
  before.runs[0].first.store_version = "1.0";
  now.runs[0].first.store_version = "1.1";
  const NightDigest digest = DigestNight(now, &before);
  for (const std::string& text : {NightPage(digest), NightText(digest), NightMarkdown(digest)}) {
    EXPECT_THAT(text, HasSubstr("arguments: --rate 100 → --rate 200; store version: 1.0 → 1.1"));
  }
  EXPECT_THAT(NightPage(digest), HasSubstr("<span>test</span>"));
}

TEST(Night, ASearchNamesItsFindingAtTheTopAndSaysThatItWasNotShrunk) {
  Night night = SampleNight({"f"});
  night.tests[0].explore = {.budget = 60, .finished = true};
  night.runs[0].first.anomalies = {{"lost", "lost write", "7 is gone."}};
  night.runs[0].causes = {"lost"};
  const std::string page = NightPage(DigestNight(night));
  EXPECT_THAT(page.substr(0, page.find("<section")),
              testing::ContainsRegex("<b>lost write</b></td><td[^>]*>7 is gone."));
  EXPECT_THAT(page, HasSubstr("cleave shrink runs/t0/0"));
}

TEST(Night, ASearchInWhichNoFaultTookEffectIsVacuous) {
  Night night = SampleNight({"pp"});
  night.tests[0].explore = {.budget = 60, .finished = true, .space = {{"fault=kill", "avoided"}}};
  EXPECT_EQ(DigestNight(night).exit_code, 0);
  night.tests[0].explore.space["fault=pause"] = "";
  EXPECT_EQ(DigestNight(night).exit_code, 2);
  EXPECT_THAT(DigestNight(night).headline, HasSubstr("No fault took effect"));
  night.runs[1].explored.covered = {"fault=pause"};
  EXPECT_EQ(DigestNight(night).exit_code, 0);
}

TEST(Night, EveryOutputHasTheSentenceTheReportAndTheCommand) {
  const Night night = SampleNight({"pf", "fg", "ke"});
  const NightDigest digest = DigestNight(night);
  ASSERT_EQ(digest.groups.size(), 4U);
  EXPECT_EQ(digest.groups[0].cause, "lost");
  EXPECT_EQ(digest.groups[1].cause, "stale-read");
  EXPECT_EQ(digest.groups[1].tests.size(), 2U);
  for (const std::string& output : {NightPage(digest), NightJUnit(digest), NightMarkdown(digest)}) {
    for (const char* text : {"A read returned", "runs/t0/1/report.html", "runs/t2/1/output.log",
                             "cleave test raft --seed 1", "tracker.example/7"}) {
      EXPECT_THAT(output, HasSubstr(text));
    }
    EXPECT_THAT(output, Not(HasSubstr("returned <b>")));
  }
  EXPECT_EQ(ParseJson(NightJson(digest))["counts"]["failed"], 3);
}

TEST(Night, ARunSurvivesJsonUnlessItPointsOutOfItsNight) {
  NightRun run = SampleNight({"k"}).runs[0];
  run.first.anomalies = {{"lost", "lost write", "It is gone."}};
  run.alone = run.first;
  EXPECT_EQ(DumpJson(ToJson(NightRunFromJson(ToJson(run)))), DumpJson(ToJson(run)));
  for (const char* directory : {"", "/runs", "runs/../..", "https://tracker.example"}) {
    run.first.directory = directory;
    EXPECT_THROW(NightRunFromJson(ToJson(run)), std::runtime_error) << directory;
  }
}

TEST(Trend, TheEndsOfTheIntervalAreWhereTheScoreTestBeginsToReject) {
  EXPECT_NEAR(FailureRate(0, 10).high, 0.2775, 1e-4);
  EXPECT_LT(FailureRate(0, 0).value, 0);
  for (size_t failures = 1; failures < 30; ++failures) {
    const TrendPoint rate = FailureRate(failures, 30);
    const auto score = [&rate](double p) { return (rate.value - p) / std::sqrt(p * (1 - p) / 30); };
    EXPECT_NEAR(score(rate.low), 1.96, 1e-3);
    EXPECT_NEAR(score(rate.high), -1.96, 1e-3);
  }
}

TEST(Trend, EachKindOfBuildHasItsOwnChartsOfLatencies) {
  const auto page = [](const char* earlier) {
    Night first = SampleNight({"p"}), last = SampleNight({"ppp"});
    first.started = "2025";
    first.cleave_optimised = earlier;
    last.cleave_optimised = "all";
    EXPECT_EQ(NightFromJson(ToJson(first)).cleave_optimised, earlier);
    return TrendPage({TrendOf(first, ""), TrendOf(last, "")});
  };
  EXPECT_THAT(page("all"), Not(HasSubstr("Latency, p50, by")));
  EXPECT_THAT(page(""), HasSubstr("Latency, p99, by an unknown build"));
  const std::string both = page("nothing");
  const size_t fast = both.find("Latency, p50, by an optimised"),
               slow = both.find("Latency, p50, by an unoptimised");
  ASSERT_LT(fast, slow);
  ASSERT_NE(slow, std::string::npos);
  const std::string chart = both.substr(fast, slow - fast);
  EXPECT_THAT(chart, HasSubstr("2.0 ms (1.0 ms to 3.0 ms)"));
  EXPECT_THAT(chart, Not(HasSubstr("1.0 ms (1.0 ms to 1.0 ms)")));
}

TEST(Trend, CountsOnlyRunsWithAVerdictAndSortsTheNights) {
  const TrendNight last = TrendOf(SampleNight({"pfkpu"}), "last/index.html");
  EXPECT_EQ(TrendWords(last.tests.at("t0").points[2], TrendUnit::kMilliseconds),
            "3.0 ms (2.0 ms to 4.0 ms)");
  TrendNight first = TrendOf(SampleNight({"e"}), "");
  first.started = "2025";
  const std::string page = TrendPage({last, first});
  EXPECT_THAT(page, HasSubstr("last suite run 1 of 4 runs failed, and 1 showed a known failure."));
  EXPECT_THAT(page, HasSubstr("t0: 2 of 4 runs failed, 50 % (15 % to 85 %)"));
  EXPECT_THAT(page, HasSubstr("href=\"last/runs/t0/1/report.html\""));
}

TEST(Trend, TwoNightsOfOneMinuteHaveTheirSeconds) {
  std::vector<TrendNight> nights;
  Night night = SampleNight({"p"});
  for (const char* started :
       {"2027-01-01T01:00:05Z", "2027-01-01T01:00:40Z", "2027-01-02T01:00:00Z"}) {
    night.started = started;
    nights.push_back(TrendOf(night, ""));
  }
  const std::string page = TrendPage(nights);
  for (const char* heading : {">01-01 01:00:05<", ">01-01 01:00:40<", ">01-02 01:00<"})
    EXPECT_THAT(page, testing::HasSubstr(heading));
}

}  // namespace
}  // namespace cleave
