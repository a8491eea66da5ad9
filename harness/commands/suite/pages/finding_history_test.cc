// Plays nights one after the other, and tests what they say of each finding.
#include <gmock/gmock.h>

#include <bit>
#include <regex>

#include "harness/base/random.h"
#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/pages/trend_findings.h"
#include "harness/commands/suite/pages/trend_grid.h"
#include "harness/commands/suite/results/changes.h"
#include "harness/commands/suite/results/repository_page.h"
#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

/// The commits a to f follow each other. Only b and e change kv.py.
CommitLog SampleCommits() {
  CommitLog log;
  for (char commit = 'a'; commit <= 'f'; ++commit) {
    log[std::string(kDigitsOfLoggedCommit, commit)] = {
        std::string("Change ") + commit,
        {std::string(kDigitsOfLoggedCommit, static_cast<char>(commit - 1))},
        {commit == 'b' || commit == 'e' ? "kv.py" : "LICENSE"},
        std::string("https://git.example/kv/commit/") + commit};
  }
  return log;
}

/// A night for each pair of a commit and its tests, in the notation of SampleNight. Each is
/// compared with the one before it, through their files. All runs go to their end.
std::vector<Night> Played(const std::vector<std::pair<char, std::vector<std::string>>>& days) {
  std::vector<Night> nights;
  for (const auto& [commit, tests] : days) {
    Night night = SampleNight(tests);
    night.started = "2026-11-0" + std::to_string(nights.size() + 1) + "T01:17:00.000Z";
    night.commits = SampleCommits();
    const std::string hash = commit < 'b' ? "1" : commit < 'e' ? "2" : "3";
    for (NightRun& run : night.runs) {
      run.first.build = {"f", std::string(40, commit), "", false, {{"kv.py", {hash}}}};
      run.first.judgement.left_out = Omissions{.struck = {"kill"}};
      run = NightRunFromJson(ToJson(run));
    }
    if (!nights.empty()) night.past = PastAfter(nights.back());
    nights.push_back(NightFromJson(ToJson(night)));
    nights.back().runs = night.runs;
  }
  return nights;
}

NightDigest LastDigest(const std::vector<Night>& nights) {
  return DigestNight(nights.back(), &nights[nights.size() - 2]);
}

/// "t0 lost: new. First seen …"
std::vector<std::string> LastChanges(const std::vector<Night>& nights) {
  std::vector<std::string> changes;
  for (const TestChange& one : LastDigest(nights).changes)
    changes.push_back(one.test + " " + one.finding + ": " + one.change + ". " + one.history);
  return changes;
}

TEST(FindingHistory, ANewFindingNamesTheRangeAndOnlyTheCommitsOfTestedFiles) {
  const std::string history =
      "First seen on 2026-11-02 01:17 UTC, in aaaaaaaa..dddddddd (3 commits), after 2 runs without "
      "it. One commit changed the tested files: bbbbbbbb Change b (kv.py).";
  const std::vector<Night> nights = Played({{'a', {"pp"}}, {'d', {"gg"}}});
  EXPECT_THAT(LastChanges(nights), ElementsAre("t0 lost: new. " + history));
  for (const auto render : {NightJUnit, NightMarkdown, NightJson})
    EXPECT_THAT(render(LastDigest(nights)), HasSubstr(history));
  EXPECT_THAT(
      LastChanges(Played({{'a', {"pp"}}, {'d', {"gg"}}, {'e', {"gg"}}, {'f', {"gg"}}})),
      ElementsAre("t0 lost: still failing. " + history + " It has shown in 6 of 6 runs so far."));
}

TEST(FindingHistory, AShallowCheckoutGivesTheRangeAndBlamesNoCommit) {
  std::vector<Night> nights = Played({{'a', {"p"}}, {'e', {"g"}}});
  std::erase_if(nights[1].commits, [](const auto& one) { return one.first[0] != 'e'; });
  EXPECT_THAT(LastChanges(nights),
              ElementsAre(AllOf(HasSubstr("aaaaaaaa..eeeeeeee, after"),
                                HasSubstr("Changed: kv.py."), Not(HasSubstr("Change e")))));
}

TEST(FindingHistory, AnotherBugIsNewAlthoughTheTestFailedBefore) {
  EXPECT_THAT(LastChanges(Played({{'a', {"ggg"}}, {'b', {"fff"}}})),
              ElementsAre(HasSubstr("stale-read: new"), HasSubstr("lost: fixed")));
}

TEST(FindingHistory, RunsThatStoppedEarlyShowNoFix) {
  std::vector<Night> nights = Played({{'a', {"ggg"}}, {'b', {"fff"}}});
  for (NightRun& run : nights[1].runs) run.first.judgement.left_out = Omissions{.cut_short = true};
  EXPECT_THAT(LastChanges(nights), ElementsAre(HasSubstr("new"), HasSubstr("lost: not judged")));
}

TEST(FindingHistory, RunsWithoutTheFaultOfAFindingShowNoFix) {
  std::vector<Night> nights = Played({{'a', {"ggg"}}, {'b', {"ppp"}}});
  for (NightRun& run : nights[0].runs) {
    run.first.anomalies = {{"lost", "lost write", "It is gone."}};
    run.first.anomalies[0].needs = {{"faults", {"power-loss:all"}}};
  }
  EXPECT_THAT(LastChanges(nights), ElementsAre(HasSubstr("lost write: not judged")));
}

TEST(FindingHistory, OneFailureAndOnePassAreNoFixButLaterNightsAddUp) {
  EXPECT_THAT(LastChanges(Played({{'a', {"f"}}, {'b', {"p"}}})),
              ElementsAre(HasSubstr(
                  "Not seen in 1 run since aaaaaaaa..bbbbbbbb (1 commit), which is too few")));
  EXPECT_THAT(LastChanges(Played({{'a', {"ff"}}, {'b', {"pp"}}})),
              ElementsAre(HasSubstr("not seen")));
  EXPECT_THAT(LastChanges(Played({{'a', {"ff"}}, {'b', {"pp"}}, {'c', {"pp"}}})),
              ElementsAre(HasSubstr("4 runs since aaaaaaaa..bbbbbbbb (1 commit), against 2 of 2")));
  EXPECT_THAT(LastChanges(Played({{'a', {"fff"}}, {'b', {"ppp"}}, {'c', {"ppp"}}})), ElementsAre());
}

TEST(FindingHistory, TheTestsOfOneStoreShowAFixTogether) {
  const std::vector<Night> nights = Played({{'a', {"gg", "gg"}}, {'b', {"pp", "pp"}}});
  const std::vector<NightFinding> findings = LastDigest(nights).findings;
  ASSERT_EQ(findings.size(), 1U);
  EXPECT_EQ(findings[0].Title(true), "lost: fixed (t0, t1)");
  EXPECT_EQ(LastDigest(Played({{'a', {"gggg", "pp"}}, {'b', {"pppp", "pg"}}})).changes[1].change,
            "not seen");
}

TEST(FindingHistory, OnlyOneBuildThatPassesAndFailsIsFlaky) {
  EXPECT_THAT(LastChanges(Played({{'b', {"pp"}}, {'b', {"pf"}}})), ElementsAre(HasSubstr("flaky")));
  EXPECT_THAT(LastChanges(Played({{'b', {"pp"}}, {'c', {"ff"}}})),
              ElementsAre(AllOf(HasSubstr("No file that the test is known to use"),
                                Not(HasSubstr("flaky")))));
  EXPECT_THAT(LastChanges(Played({{'b', {"ffff"}}, {'c', {"pppp"}}})),
              ElementsAre(HasSubstr("Nothing has changed that a server ran")));
}

TEST(FindingHistory, ARareFindingIsNotBlamedOnTheNextCommit) {
  EXPECT_THAT(LastChanges(Played({{'a', {"ppp"}}, {'b', {"pfp"}}})),
              ElementsAre(HasSubstr("so it may be older")));
  EXPECT_THAT(LastChanges(Played({{'a', {"pfp"}}, {'b', {"ppp"}}, {'e', {"ppf"}}})),
              ElementsAre("t0 stale-read: still failing. First seen on 2026-11-01 01:17 UTC, with "
                          "build aaaaaaaa. It has shown in 2 of 9 runs so far."));
}

TEST(FindingHistory, AnUnknownBuildIsNeverFixed) {
  std::vector<Night> nights = {SampleNight({"ffff"}), Played({{'a', {"pppp"}}})[0]};
  nights[0].started = "2026-10-31T01:17:00.000Z";
  EXPECT_THAT(LastChanges(nights), ElementsAre(HasSubstr("The builds are not known")));
}

TEST(FindingHistory, ATestWithoutAVerdictOrWithoutItsTicketSaysSo) {
  EXPECT_THAT(LastChanges(Played({{'a', {"kk", "ff", "ff"}}, {'b', {"kf", "pe"}}})),
              ElementsAre(HasSubstr("t0 stale-read: new"), HasSubstr("t1 stale-read: not judged"),
                          HasSubstr("t2 stale-read: not judged")));
}

TEST(FindingHistory, ThePastOfAnEarlierReleaseIsNoEvidenceForOneFinding) {
  std::vector<Night> nights = Played({{'b', {"gg"}}, {'c', {"gg"}}});
  Json stored = ToJson(nights[0]);
  stored["version"] = 1;
  stored["tests"][0]["past"] = ParseJson(R"({"flaky": false,
    "unfixed": {"start": "2026-10-30 01:17 UTC", "failures": 2, "decided": 2}})");
  nights[0].past = NightFromJson(ToJson(NightFromJson(stored))).past;
  EXPECT_THAT(LastChanges(nights), ElementsAre(HasSubstr("had already failed on 2026-10-30")));
}

TEST(FindingHistory, TheChanceOfASplitIsThatOfCountingAllPlacements) {
  for (unsigned first = 1; first <= 5; ++first) {
    for (unsigned other = 0; other <= 5; ++other) {
      for (int failures = 1; std::cmp_less_equal(failures, first); ++failures) {
        double all = 0, split = 0;
        for (unsigned runs = 0; runs < 1U << (first + other); ++runs) {
          all += std::popcount(runs) == failures;
          split += std::popcount(runs) == failures && runs < 1U << first;
        }
        EXPECT_NEAR(ChanceOfSplit(failures, first, other), split / all, 1e-12);
      }
    }
  }
}

std::vector<TrendNight> TrendOfNights(const std::vector<Night>& nights) {
  std::vector<TrendNight> trend;
  trend.reserve(nights.size());
  for (const Night& night : nights) trend.push_back(TrendOf(night, "night/index.html"));
  return trend;
}

/// The text of the findings and of the grid, with a bar in place of the tags.
std::string TrendInWords(const std::vector<Night>& nights) {
  const std::vector<TrendNight> trend = TrendOfNights(nights);
  return std::regex_replace(TrendFindings(FindingsOfTrend(trend), trend) + TrendGrid(trend),
                            std::regex("(<[^>]*>)+"), "|");
}

size_t TimesIn(const std::string& text, const std::string& part) {
  size_t count = 0;
  for (size_t at = 0; (at = text.find(part, at)) != text.npos; at += part.size()) ++count;
  return count;
}

TEST(FindingHistory, TheTrendHasEachFindingWithItsStateAndNamesItInTheGrid) {
  const std::string page =
      TrendInWords(Played({{'a', {"ppp"}}, {'c', {"ggg"}}, {'e', {"ppp"}}, {'f', {"pfp"}}}));
  EXPECT_THAT(page, HasSubstr("|lost|fixed|in the test t0|11-01|✓ passed| 3 runs|11-02|✕ failed| "
                              "3 of 3|11-03|✓ passed| 3 runs|11-04|✓ passed| 3 runs|First seen on "
                              "2026-11-02 01:17 UTC, after 3 runs without it.|Suspected commit:|"
                              "bbbbbbbb| Change b (kv.py)|Not seen in the first 3 runs since the "
                              "build changed, against 3 of 3 runs before.|Fixed by:|eeeeeeee| "));
  EXPECT_THAT(page, HasSubstr("|stale-read|open: new|in the test t0|"));
  EXPECT_THAT(page, HasSubstr("|✓ 3|✕ lost 3/3|✓ 3|✕ stale-read 1/3|"));
}

TEST(FindingHistory, ACellSaysPassedOnlyIfARunCouldHaveShownTheFinding) {
  using enum NightOfFinding::Kind;
  const std::pair<std::string, NightOfFinding::Kind> kinds[] = {
      {"pfff", kFailed},       {"kkkp", kAccepted}, {"pppp", kPassed},
      {"eeee", kNotLookedFor}, {"----", kNotRun},   {"pppp", kNotLookedFor}};
  Random random(1);
  for (int week = 0; week < 20; ++week) {
    std::vector<int64_t> drawn = {0};
    while (drawn.size() < 7) drawn.push_back(random.Between(0, 5));
    std::swap(drawn[0], drawn[random.Between(0, 6)]);
    std::vector<std::pair<char, std::vector<std::string>>> days;
    days.reserve(drawn.size());
    for (const int64_t kind : drawn) days.push_back({'b', {kinds[kind].first}});
    std::vector<Night> nights = Played(days);
    for (size_t i = 0; i < nights.size(); ++i) {
      nights[i].past.clear();
      for (NightRun& run : nights[i].runs) {
        if (drawn[i] == 5) run.first.judgement.left_out = Omissions{.struck = {"pause"}};
        if (run.status != RunStatus::kFailed && run.status != RunStatus::kKnown) continue;
        run.first.anomalies = {{"stale-read", "stale read", "It is old."}};
        run.first.anomalies[0].needs = {{"faults", {"kill:all"}}};
        run.first.anomalies[0].ticket = run.ticket;
      }
    }
    const std::vector<TrendNight> trend = TrendOfNights(nights);
    const std::vector<NightOfFinding> cells = NightsOfFinding(FindingsOfTrend(trend).at(0), trend);
    for (size_t i = 0; i < nights.size(); ++i) {
      EXPECT_EQ(cells.at(i).kind, kinds[drawn[i]].second) << week << " " << i;
      EXPECT_EQ(cells[i].failures, drawn[i] < 2 ? 3 : 0);
      EXPECT_EQ(cells[i].runs, drawn[i] < 3 ? 4 : 0);
      EXPECT_THAT(cells[i].link, HasSubstr(drawn[i] < 2 ? "/report.html" : "/index.html"));
    }
  }
}

TEST(FindingHistory, ARowHasTheFailuresOfAllTestsAndOfTheirFormerNames) {
  EXPECT_THAT(TrendInWords(Played({{'b', {"pp", "fp"}}, {'b', {"ff", "pp"}}})),
              HasSubstr("in the tests t0, t1|11-01|✕ failed| 1 of 4|11-02|✕ failed| 2 of 4|"));
  std::vector<Night> nights = Played({{'b', {"fp"}}, {'b', {"ff"}}});
  nights[1].tests[0].name = nights[1].runs[0].test = nights[1].runs[1].test = "renamed";
  EXPECT_THAT(TrendInWords(nights), HasSubstr("in the test renamed|11-01|✕ failed| 1 of 2|"));
}

TEST(FindingHistory, AFindingThatHasComeBackHasOneRowAndIsNotFixed) {
  const std::string page = TrendInWords(Played({{'a', {"ggg"}}, {'b', {"ppp"}}, {'e', {"ggg"}}}));
  EXPECT_THAT(page, AllOf(HasSubstr("|lost|open: new|"), Not(HasSubstr("|fixed|"))));
}

TEST(FindingHistory, ASuspectedCommitStandsOnceOnEachPageAsALink) {
  const std::vector<Night> nights =
      Played({{'a', {"pp", "pp"}}, {'d', {"gg", "gg"}}, {'d', {"gg", "gg"}}});
  for (const std::string& page :
       {NightPage(LastDigest(nights)), TrendPage({TrendOf(nights.back(), "")})}) {
    EXPECT_EQ(TimesIn(page, "bbbbbbbb"), 1);
    EXPECT_THAT(page, HasSubstr(R"(/kv/commit/b"><code>bbbbbbbb</code></a> Change b (kv.py))"));
  }
}

TEST(FindingHistory, AStoredLinkThatIsNoWebPageStaysText) {
  std::vector<Night> nights = Played({{'a', {"pp"}}, {'d', {"gg"}}});
  for (auto& [hash, commit] : nights[1].commits) commit.link = "javascript:alert(1)";
  EXPECT_THAT(NightPage(LastDigest(nights)),
              AllOf(HasSubstr("<li><code>bbbbbbbb"), Not(HasSubstr("alert(1)"))));
}

TEST(FindingHistory, TheLinkToACommitNeverHasASecretOfTheRemote) {
  for (const char* remote :
       {"https://git.example/kv/store", "https://git.example/kv/store.git/",
        "git@git.example:kv/store.git", "ssh://git@git.example:2222/kv/store.git",
        "git://git.example/kv/store", "https://me:hush@git.example/kv/store.git?token=hush"}) {
    EXPECT_EQ(PageOfCommits(remote), "https://git.example/kv/store/commit/") << remote;
  }
  EXPECT_EQ(PageOfCommits("http://forge:3000/kv.git"), "http://forge:3000/kv/commit/");
  EXPECT_EQ(PageOfCommits("git@bitbucket.org:a/kv.git"), "https://bitbucket.org/a/kv/commits/");
  for (const char* remote : {"", "../kv", "/srv/kv.git", "file:///srv/kv", "work:kv/store",
                             "me@git.example:/srv/kv", "ext::ssh a.b", "https://git.example/\"x"}) {
    EXPECT_EQ(PageOfCommits(remote), "") << remote;
  }
  Random random(1);
  for (int i = 0; i < 5000; ++i) {
    std::string secret;
    for (int part = 0; part < 3; ++part)
      secret += std::string(part == 0 ? 0 : 1, "/:@?#.%a"[random.Between(0, 7)]) + "hush";
    for (const std::string& remote :
         {"https://" + secret + "@git.example/kv", "ssh://me:" + secret + "@git.example/kv",
          secret + "@git.example:kv", "https://git.example/kv?token=" + secret}) {
      EXPECT_THAT(PageOfCommits(remote), Not(HasSubstr("hush"))) << remote;
    }
  }
}

TEST(FindingHistory, AFingerprintIsCalledOneExceptInTheJUnitFile) {
  Night night = SampleNight({"p"});
  night.runs[0].first.build.fingerprint = "afcf38230123";
  EXPECT_THAT(NightPage(DigestNight(night)), HasSubstr("Build fingerprint afcf3823."));
  EXPECT_THAT(TrendPage({TrendOf(night, "")}), Not(HasSubstr(">afcf3823")));
  EXPECT_THAT(NightJUnit(DigestNight(night)), HasSubstr(R"(value="afcf3823")"));
}

TEST(FindingHistory, TheTrendDoesNotCallANightWithAcceptedFailuresValid) {
  EXPECT_THAT(TrendPage({TrendOf(SampleNight({"kkkp"}), "")}),
              AllOf(HasSubstr(">accepted failures<"), Not(HasSubstr(" valid</span>"))));
}

TEST(FindingHistory, OneBugOfTwoTestsHasOneEntryOnTheScreen) {
  const std::vector<Night> nights = Played({{'a', {"pp", "pp"}}, {'d', {"gg", "gg"}}});
  const std::string screen = NightScreen(LastDigest(nights), [](const Occurrence&) { return "x"; });
  EXPECT_THAT(screen, HasSubstr("INVALID: 4 runs failed.\n  lost: new (t0 2 of 2, t1 2 of 2)\n"));
  EXPECT_EQ(std::ranges::count(screen, '\n'), 5);
}

}  // namespace
}  // namespace cleave
