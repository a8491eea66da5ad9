// Tests what the runs of a night add up to, and that all outputs say so.
#include <gmock/gmock.h>

#include <regex>

#include "harness/suite/pages/night_pages.h"
#include "harness/suite/pages/trend_grid.h"
#include "harness/suite/results/changes.h"
#include "harness/suite/results/sample_night_test.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// The night of this day tests the commit "aaaaaaaa", whose kv.py has the hash "a".
Night BuiltNight(const std::vector<std::string>& tests, int day, char build) {
  Night night = SampleNight(tests);
  night.started = "2026-11-0" + std::to_string(day) + "T01:17:00.000Z";
  const std::string hash(1, build);
  for (NightRun& run : night.runs) {
    run.first.build = {"f", std::string(40, build), "Change " + hash, false, {{"kv.py", {hash}}}};
  }
  return night;
}

/// Compares each night with the one before it, through their files. Returns the last change.
TestChange LastChange(std::vector<Night> nights) {
  for (size_t i = 1; i < nights.size(); ++i) {
    nights[i].past = PastAfter(nights[i - 1]);
    nights[i].past = NightFromJson(ToJson(nights[i])).past;
    for (NightRun& run : nights[i].runs) run = NightRunFromJson(ToJson(run));
  }
  return DigestNight(nights.back(), &nights[nights.size() - 2]).changes.at(0);
}

TEST(Night, AFailureNamesTheLastBuildThatPassedAndTheFirstThatFailed) {
  std::vector nights = {BuiltNight({"pp"}, 1, 'a'), BuiltNight({"ff"}, 2, 'b')};
  const std::string history =
      "It has failed since build bbbbbbbb (Change b) of 2026-11-02 01:17 UTC. It last passed with "
      "build aaaaaaaa (Change a) of 2026-11-01 01:17 UTC.";
  EXPECT_EQ(LastChange(nights).differences, "build: aaaaaaaa → bbbbbbbb (kv.py)");
  const NightDigest digest = DigestNight(nights[1], nights.data());
  for (const auto render : {NightPage, NightJUnit, NightMarkdown, NightJson})
    EXPECT_THAT(render(digest), HasSubstr(history));
  nights.push_back(BuiltNight({"ff"}, 3, 'c'));
  nights.push_back(BuiltNight({"ff"}, 4, 'd'));
  EXPECT_EQ(LastChange(nights).change, "still failing");
  EXPECT_EQ(LastChange(nights).history, history);
}

TEST(Night, TheSameBuildIsNeverFixed) {
  std::vector nights = {BuiltNight({"ff"}, 1, 'a'), BuiltNight({"pp"}, 2, 'a')};
  for (NightRun& run : nights[1].runs) run.first.build.commit = "eeeeeeee";  // of a README
  EXPECT_EQ(LastChange(nights).change, "not seen");
  EXPECT_THAT(LastChange(nights).history,
              HasSubstr("The build is the same, so it is not fixed: 2 of 4 runs have failed"));
  nights.push_back(BuiltNight({"pf"}, 3, 'a'));
  EXPECT_THAT(LastChange(nights).history, HasSubstr("no build: 3 of 6 runs have failed"));
  // Half of the old build's runs have passed too.
  nights.push_back(BuiltNight({"pp"}, 4, 'b'));
  EXPECT_EQ(LastChange(nights).change, "not seen");
  nights.back() = BuiltNight({"pppp"}, 4, 'b');
  EXPECT_EQ(LastChange(nights).change, "fixed");
}

TEST(Night, AFailureThatWasNeverFixedIsNotBlamedOnTheNextCommit) {
  std::vector nights = {BuiltNight({"pfp"}, 1, 'a'), BuiltNight({"ppp"}, 2, 'b'),
                        BuiltNight({"ppf"}, 3, 'c')};
  EXPECT_EQ(LastChange(nights).history,
            "It is flaky, so the results point to no build: 2 of 9 runs have failed, the first on "
            "2026-11-01 01:17 UTC.");
  nights[0] = BuiltNight({"fff"}, 1, 'a');
  EXPECT_THAT(LastChange(nights).history, HasSubstr("It has failed since build cccccccc"));
}

TEST(Night, AnUnknownBuildIsNeverFixed) {
  const TestChange change = LastChange({SampleNight({"ff"}), BuiltNight({"pp"}, 2, 'a')});
  EXPECT_EQ(change.change, "not seen");
  EXPECT_THAT(change.history, HasSubstr("not known"));
}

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
        NightJUnit(DigestNight(night)).find(R"(failures="0" errors="0")") != std::string::npos,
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

TEST(Night, ATestIsFixedOnlyIfItsRunsSaySo) {
  const Night before = BuiltNight({"pp", "pp", "ff", "ff", "kk", "ff", "ff", "fp"}, 1, 'a');
  const Night now = BuiltNight({"pp", "pf", "pp", "kg", "kg", "pe", "--", "pp"}, 2, 'b');
  std::vector<std::string> changes;
  for (const TestChange& test : DigestNight(now, &before).changes)
    changes.push_back(test.test + " " + test.change);
  EXPECT_THAT(changes, ElementsAre("t1 new", "t4 new", "t2 fixed", "t3 still failing",
                                   "t7 not seen", "t5 not judged", "t6 not judged"));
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
  for (const auto render : {NightPage, NightJUnit, NightMarkdown}) {
    for (const char* text : {"A read returned", "runs/t0/1/report.html", "runs/t2/1/output.log",
                             "cleave test raft --seed 1", "tracker.example/7"}) {
      EXPECT_THAT(render(digest), HasSubstr(text));
    }
    EXPECT_THAT(render(digest), Not(HasSubstr("returned <b>")));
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

TEST(Trend, CountsOnlyRunsWithAVerdictAndSortsTheNights) {
  const TrendNight last = TrendOf(SampleNight({"pfkpu"}), "last/index.html");
  EXPECT_EQ(TrendWords(last.tests.at("t0").points[2], TrendUnit::kMilliseconds),
            "3.0 ms (2.0 ms to 4.0 ms)");
  TrendNight first = TrendOf(SampleNight({"e"}), "");
  first.started = "2025";
  const std::string page = TrendPage({last, first});
  EXPECT_THAT(page, HasSubstr("last suite run 2 of 4 runs failed."));
  EXPECT_THAT(page, HasSubstr("t0: 2 of 4 runs failed, 50 % (15 % to 85 %)"));
  EXPECT_THAT(page, HasSubstr("href=\"last/runs/t0/1/report.html\""));
}

TEST(Trend, TheGridTellsARegressionAndItsFixFromAFlakyTest) {
  const std::vector<std::pair<std::vector<std::string>, char>> results = {{{"ppp", "ppp"}, 'a'},
                                                                          {{"fff", "pfp"}, 'b'},
                                                                          {{"fff", "ppp"}, 'b'},
                                                                          {{"ppp", "ppf"}, 'c'},
                                                                          {{"ppp", "ppp"}, 'd'}};
  std::vector<TrendNight> nights;
  nights.reserve(results.size());
  for (const auto& [tests, build] : results)
    nights.push_back(TrendOf(BuiltNight(tests, static_cast<int>(nights.size()) + 1, build), ""));
  const std::string page = std::regex_replace(TrendGrid(nights), std::regex("(<[^>]*>)+"), "|");
  EXPECT_THAT(page, HasSubstr("|11-02 01:17|bbbbbbbb|Change b|"));
  EXPECT_THAT(page, HasSubstr("|t0|Broke with bbbbbbbb (Change b).|Fixed with cccccccc (Change c)."
                              "|6 of 15 runs failed.|✓ 3|✕ 3/3|✕ 3/3|✓ 3|✓ 3|"));
  EXPECT_THAT(page, HasSubstr("|t1|Flaky: it both passes and fails.|2 of 15 runs failed."));
}

}  // namespace
}  // namespace cleave
