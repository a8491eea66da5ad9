// Tests which anomalies of a search count as one bug.
#include "harness/suite/results/findings.h"

#include <gmock/gmock.h>

#include "reports/suite/night_pages.h"
#include "harness/suite/results/sample_night_test.h"

namespace cleave {
namespace {

using testing::ElementsAre;

SeenAnomaly OfKind(const std::string& kind, const std::string& log_line = "") {
  return {kind, kind, "It was " + kind + ".", log_line};
}

Night SearchThatSaw(const std::vector<std::vector<SeenAnomaly>>& runs) {
  Night night = SampleNight({std::string(runs.size(), 'f')});
  night.tests[0].explore = {.budget = 60, .finished = true};
  for (size_t i = 0; i < runs.size(); ++i) {
    night.runs[i].first.anomalies = runs[i];
    night.runs[i].causes.clear();
    for (const SeenAnomaly& seen : runs[i]) night.runs[i].causes.push_back(seen.name);
  }
  return night;
}

/// "CAUSE RUNS" for each finding.
std::vector<std::string> FindingsOf(const Night& night) {
  std::vector<std::string> findings;
  for (const RunGroup& group : DigestNight(night).groups)
    findings.push_back(group.cause + " " + std::to_string(group.runs));
  return findings;
}

std::vector<std::string> FindingsIn(const std::vector<std::vector<SeenAnomaly>>& runs) {
  return FindingsOf(SearchThatSaw(runs));
}

TEST(SearchFindings, OneBugIsOneFindingInEveryWorkload) {
  const Night night = SearchThatSaw(
      {{OfKind("stale read")}, {OfKind("G-single-item-realtime")}, {OfKind("lost write")}});
  const NightDigest digest = DigestNight(night);
  EXPECT_EQ(digest.groups.size(), 1U);
  EXPECT_THAT(NightPage(digest), testing::HasSubstr("It was lost write."));
  EXPECT_THAT(NightText(digest),
              testing::HasSubstr("Seen as: stale read, G-single-item-realtime, lost write"));
}

TEST(SearchFindings, ABugOfIsolationIsAnotherOneUnlessARunShowsBoth) {
  EXPECT_THAT(FindingsIn({{OfKind("write skew")}, {OfKind("G2-item")}, {OfKind("lost write")}}),
              ElementsAre("write skew 2", "lost write 1"));
  EXPECT_THAT(FindingsIn({{OfKind("G1c")}, {OfKind("G1c"), OfKind("lost write")}}),
              ElementsAre("G1c 2"));
}

TEST(SearchFindings, ABugThatNeedsNoFaultIsNotTheOneThatNeedsThem) {
  Night night = SearchThatSaw({{OfKind("internal")}, {OfKind("lost write")}, {}});
  const auto was = [&](size_t i, const char* workload, int faults) {
    night.runs[i].explored = {.words = {"--workload", workload}, .pace = {{"faults", faults}}};
  };
  night.runs[2].status = RunStatus::kPassed;
  was(0, "sql", 0);
  was(1, "set", 5);
  was(2, "set", 0);
  EXPECT_THAT(FindingsOf(night), ElementsAre("internal 1", "lost write 1"));
  // Now nothing shows that the lost write needs a fault.
  was(2, "set", 5);
  EXPECT_THAT(FindingsOf(night), ElementsAre("internal 2"));
}

SeenAnomaly OfOldSql(const char* name, const char* kind) {
  SeenAnomaly seen{name, kind, ""};
  seen.features = NeededFeaturesAt(Json(), kind);
  return seen;
}

TEST(SearchFindings, TheFeaturesOfSqlHaveAKeyOfTheirOwn) {
  const auto merge = [](const char* name) {
    SeenAnomaly seen = OfKind(name);
    seen.features = NeededFeaturesAt({{"needed-features", Json::array({"merge"})}}, name);
    return seen;
  };
  EXPECT_THAT(FindingsIn({{merge("G2")}, {merge("PMP")}, {OfKind("G2")}}),
              ElementsAre("G2 2", "G2 1"));
}

TEST(SearchFindings, TheCyclesOfOneFeatureOfSqlAreOneBug) {
  const auto sql = OfOldSql;
  EXPECT_THAT(FindingsIn({{sql("G2", "write skew with catch and ignore")},
                          {sql("G1c-realtime", "G1c-realtime with ignore")},
                          {sql("PMP", "phantom with ignore")},
                          {sql("G2", "write skew with crowd")},
                          {sql("internal", "internal with ignore")},
                          {OfKind("stale read")}}),
              ElementsAre("write skew with catch and ignore 3", "write skew with crowd 1",
                          "internal with ignore 1", "stale read 1"));
}

TEST(SearchFindings, OneRunMayShowSeveralBugs) {
  EXPECT_THAT(
      FindingsIn({{OfKind("missed delete")}, {OfKind("missed delete"), OfKind("repeated event")}}),
      ElementsAre("missed delete 2", "repeated event 1"));
}

TEST(SearchFindings, CrashesDifferByTheirMessageButNotByItsNumbers) {
  EXPECT_THAT(FindingsIn({{OfKind("did-not-recover"), OfKind("crashed", "panic: 7 is too large")},
                          {OfKind("crashed", "panic: 912 is too large")},
                          {OfKind("crashed", "panic: nil pointer")}}),
              ElementsAre("crashed 2", "crashed 1"));
  EXPECT_EQ(LineOfCrash("a\npanic: nil pointer\nruntime/panic.go:7\n"), "panic: nil pointer");
  EXPECT_EQ(LineOfCrash("Fatal assertion 7\naborting after fassert()\n"), "Fatal assertion 7");
  EXPECT_EQ(LineOfCrash("bye\n"), "");
}

TEST(SearchFindings, ACrashOfRedisIsNamedByItsAssertionOnAnyDate) {
  for (const std::string stamp :
       {"19:C 27 Dec 2026 09:46:17.248", "7:M 01 Jan 2027 00:00:01.002"}) {
    const std::string log = stamp + " # === ASSERTION FAILED ===\n" + stamp +
                            " # ==> db.c:74 'size != 0' is not true\n";
    EXPECT_EQ(LogTemplate(LineOfCrash(log)), "db c size is not true");
  }
  EXPECT_EQ(LogTemplate("Marked 5 pages as lost"), "Marked pages as lost");
}

TEST(SearchFindings, ASilentCrashThatIsAKnownBugDoesNotTakeTheIdOfAnotherCrash) {
  SeenAnomaly silent = OfKind("crashed"), later = OfKind("crashed", "panic: torn page");
  silent.bug.id = "foreign-key";
  later.bug.id = "torn-page";
  const NightRun run = SearchThatSaw({{silent, later}}).runs[0];
  EXPECT_EQ(FindingId(run, run.first.anomalies[0]), "foreign-key");
  EXPECT_EQ(FindingId(run, run.first.anomalies[1]), "torn-page");
}

TEST(SearchFindings, AKnownAnomalyBelongsToNone) {
  SeenAnomaly known = OfKind("crashed", "panic: old");
  known.ticket = "T-1";
  const Night night = SearchThatSaw({{known, OfKind("crashed", "panic: new")}});
  const NightDigest digest = DigestNight(night);
  ASSERT_EQ(digest.groups.size(), 1U);
  EXPECT_EQ(digest.groups[0].Sentence(night.runs[0]), "It was crashed. Its log says: panic: new");
}

TEST(SearchFindings, AFailureRepeatsUnderAnotherNameButNotAsAMilderOne) {
  EXPECT_TRUE(RepeatsFailure(OfKind("stale read"), OfKind("non-linearizable")));
  EXPECT_TRUE(RepeatsFailure(OfKind("G-single-item"), OfKind("G-single-item-realtime")));
  EXPECT_TRUE(RepeatsFailure(OfKind("lost write"), OfKind("diverged")));
  EXPECT_TRUE(RepeatsFailure(OfKind("did-not-recover"), OfKind("crashed")));
  EXPECT_FALSE(RepeatsFailure(OfKind("crashed"), OfKind("did-not-recover")));
  EXPECT_FALSE(RepeatsFailure(OfKind("lost write"), OfKind("stale read")));
  EXPECT_FALSE(RepeatsFailure(OfKind("missed delete"), OfKind("repeated event")));
}

}  // namespace
}  // namespace cleave
