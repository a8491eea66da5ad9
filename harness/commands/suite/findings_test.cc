// Tests which anomalies of a search count as one bug.
#include "harness/commands/suite/results/findings.h"

#include <gmock/gmock.h>

#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/record/crash_words.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::Not;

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

SeenAnomaly After(const std::string& kind, const std::vector<std::string>& faults) {
  SeenAnomaly seen = OfKind(kind);
  seen.needs = {{"faults", faults}, {"near", faults}};
  return seen;
}

TEST(SearchFindings, AnomaliesOfOneFamilyAreTwoFindingsUnlessOneExplainsTheOther) {
  EXPECT_THAT(FindingsIn({{After("stale read", {})}, {After("duplicate", {})}}),
              ElementsAre("stale read 1", "duplicate 1"));
  Night night = SearchThatSaw({{After("lost write", {"kill"}), After("stale read", {"kill"})},
                               {After("lost write", {"kill", "pause"})},
                               {After("lost write", {"partition:halves"})}});
  night.suite = "explore-t0";
  const NightDigest digest = DigestNight(night);
  ASSERT_EQ(digest.groups.size(), 1U);
  EXPECT_THAT(NightPage(digest), testing::HasSubstr("It was stale read."));
  EXPECT_THAT(NightText(digest), testing::HasSubstr("Seen as: lost write, stale read"));
  EXPECT_THAT(NightText(digest),
              testing::HasSubstr("--known id:lost-write-after-kill,id:lost-write-after-partition-"
                                 "halves\n  It covers every \"lost write\" that follows kill."));
}

TEST(SearchFindings, AnIdNamesTheFaultsThatItsRunsHaveInCommon) {
  const auto ids = [](const std::vector<std::string>& one, const std::vector<std::string>& other) {
    Night night = SearchThatSaw({{After("stale read", one)}, {After("stale read", other)}});
    night.suite = "explore-t0";
    return DigestNight(night).groups.at(0).finding.ids;
  };
  EXPECT_THAT(ids({"compact", "kill:one"}, {"kill:one", "pause"}),
              ElementsAre("stale-read-after-kill-one"));
  EXPECT_THAT(ids({"kill:one"}, {"kill:all"}), ElementsAre("stale-read-after-kill"));
  EXPECT_THAT(ids({"kill"}, {}), ElementsAre("stale-read"));
}

TEST(SearchFindings, FieldsThatHaveDifferedInOneObjectAreOneFinding) {
  SeenAnomaly size = After("diverged in size", {});
  size.needs["follows"] = "diverged in members";
  EXPECT_THAT(FindingsIn({{size, After("diverged in members", {})},
                          {After("diverged in size", {}), After("diverged in owner", {})}}),
              ElementsAre("diverged in members 2", "diverged in owner 1"));
}

TEST(SearchFindings, TheWorstComesFirstHoweverRareItIs) {
  const SeenAnomaly crash = OfKind("crashed", "panic: a"), lost = {"lost", "lost write", ""};
  EXPECT_THAT(
      FindingsIn({{crash},
                  {crash, OfKind("two-leaders")},
                  {OfKind("crashed", "panic: b"), OfKind("did-not-recover")},
                  {OfKind("a new anomaly")},
                  {OfKind("G2"), lost}}),
      ElementsAre("lost write 1", "a new anomaly 1", "two-leaders 1", "crashed 1", "crashed 2"));
}

TEST(SearchFindings, AnIdAcceptsOnlyWhatHasAllThatItNames) {
  SeenAnomaly seen = After("diverged in text", {"kill:all", "pause"});
  seen.needs["requests"] = {"get", "getset", "set"};
  const NightRun run = SearchThatSaw({{seen}}).runs[0];
  EXPECT_EQ(FindingId(run, seen),
            "diverged-in-text-by-get-and-getset-and-set-after-kill-all-and-pause");
  for (const char* rest : {"", "-by-getset", "-after-kill", "-by-set-after-pause-and-kill-all"}) {
    EXPECT_TRUE(NarrowIdAccepts(std::string("diverged-in-text") + rest, run, seen)) << rest;
  }
  for (const char* rest : {"s", "-by-bitfield", "-after-kill-one", "-after-pause-and-clock"}) {
    EXPECT_FALSE(NarrowIdAccepts(std::string("diverged-in-text") + rest, run, seen)) << rest;
  }
}

TEST(SearchFindings, ShrinkingNarrowsAnIdThatWasBroad) {
  SeenAnomaly seen = After("diverged in text", {});
  seen.needs["requests"] = {"append", "get", "getset", "set"};
  NightRun run = SearchThatSaw({{seen}}).runs[0];
  EXPECT_THAT(CoverWords(run, seen), testing::StartsWith("No narrower id exists"));
  run.explored.shrunk = {{"anomaly", seen.kind}, {"to-skip", {"append"}}};
  EXPECT_EQ(FindingId(run, seen), "diverged-in-text-by-append");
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

TEST(SearchFindings, AServersOwnBacktraceGivesItsInnermostFunctions) {
  EXPECT_THAT(
      FramesOfReport({"# Guru Meditation: no type #t.c:7", "------ STACK TRACE ------",
                      "redis-server *:6379(_serverPanic+0x10)[0x55d1]",
                      "redis-server *:6379(setType+0x3c)[0x55d2]",
                      "redis-server *:6379(+0x3c)[0x55d3]", "*** Testing 5 memory regions"}),
      ElementsAre("setType"));
  EXPECT_THAT(
      FramesOfReport({"panic: no", "goroutine 1 [running]:", "panic({0x4, 0x5})",
                      "\t/go/panic.go:8 +0x1", "main.(*Log).Cut(0xc0)", "\t/log.go:7 +0x2"}),
      ElementsAre("main.(*Log).Cut"));
  EXPECT_THAT(
      FramesOfReport({"Traceback (most recent call last):", R"(  File "s.py", line 9, in <module>)",
                      R"(  File "s.py", line 5, in serve)", R"(  File "s.py", line 2, in cut)",
                      "KeyError: 1"}),
      ElementsAre("cut", "serve"));
  EXPECT_THAT(
      FramesOfReport({"    #0 0x4f in __asan_memcpy a.cc", "    #1 0x5f in Cut(int) l.cc:7"}),
      ElementsAre("Cut"));
  EXPECT_THAT(FramesOfReport({"Exception in thread", "\tat org.Log.cut(Log.java:7)"}),
              ElementsAre("org.Log.cut"));
  EXPECT_THAT(FramesOfReport({"   0: rust_begin_unwind", "   1: store::log::cut"}),
              ElementsAre("store::log::cut"));
}

TEST(SearchFindings, CrashesWithOneMessageDifferByTheirFrames) {
  const auto in = [](const char* function) {
    SeenAnomaly seen = OfKind("crashed", "panic: impossible");
    seen.needs = {{"frames", {function}}};
    return seen;
  };
  const Night night = SearchThatSaw({{in("cut"), in("join")}, {in("cut")}});
  EXPECT_THAT(FindingsOf(night), ElementsAre("crashed 2", "crashed 1"));
  EXPECT_EQ(FindingId(night.runs[0], in("join")), "crashed-panic-impossible-at-join");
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

TEST(SearchFindings, OneFailedRunIsOneRowExceptInAPipe) {
  const Night night = SearchThatSaw({{OfKind("two-leaders"), OfKind("G2")}});
  const NightDigest digest = DigestNight(night);
  const std::string screen = NightText(digest, /*terminal=*/true);
  EXPECT_THAT(screen, HasSubstr("It was G2.\n      Also two-leaders: It was two-leaders.\n"));
  EXPECT_THAT(screen, Not(HasSubstr("\n  two-leaders ")));
  EXPECT_THAT(screen, HasSubstr("id:two-leaders"));
  EXPECT_THAT(NightPage(digest), HasSubstr("Also <b>two-leaders</b>"));
  EXPECT_THAT(NightText(digest), HasSubstr("\n  two-leaders  1 of 1"));
}

TEST(SearchFindings, TheWorstFindingOfEachRunHasARow) {
  const Night night = SearchThatSaw(
      {{OfKind("G2"), OfKind("two-leaders")}, {OfKind("two-leaders"), OfKind("crashed")}});
  const std::string screen = NightText(DigestNight(night), /*terminal=*/true);
  EXPECT_THAT(screen, HasSubstr("\n  two-leaders  2 of 2"));
  EXPECT_THAT(screen, HasSubstr("It was two-leaders.\n      Also crashed (1 of 2 runs): "));
}

TEST(SearchFindings, AcceptingTheWorstFindingGivesItsRowToTheNext) {
  SeenAnomaly known = OfKind("G2");
  known.ticket = "T-1";
  const Night night = SearchThatSaw({{known, OfKind("two-leaders")}});
  const std::string screen = NightText(DigestNight(night), /*terminal=*/true);
  EXPECT_THAT(screen, HasSubstr("\n  two-leaders  1 of 1"));
  EXPECT_THAT(screen, HasSubstr("Also G2 (accepted): "));
}

TEST(SearchFindings, AFailureRepeatsUnderAnotherNameButNotAsAMilderOne) {
  EXPECT_TRUE(RepeatsFailure(OfKind("stale read"), OfKind("non-linearizable")));
  EXPECT_TRUE(RepeatsFailure(OfKind("G-single-item"), OfKind("G-single-item-realtime")));
  EXPECT_TRUE(RepeatsFailure(OfKind("lost write"), OfKind("diverged")));
  EXPECT_TRUE(RepeatsFailure(OfKind("did-not-recover"), OfKind("crashed")));
  EXPECT_FALSE(RepeatsFailure(OfKind("crashed"), OfKind("did-not-recover")));
  EXPECT_TRUE(RepeatsFailure(OfKind("crashed", "panic: at 7"), OfKind("crashed", "panic: at 8")));
  EXPECT_FALSE(RepeatsFailure(OfKind("crashed", "panic: at 7"), OfKind("crashed", "panic: nil")));
  EXPECT_FALSE(RepeatsFailure(OfKind("lost write"), OfKind("stale read")));
  EXPECT_FALSE(RepeatsFailure(OfKind("missed delete"), OfKind("repeated event")));
}

TEST(SearchFindings, AStaleReadRepeatsALostWriteIfNoNodeEndsWithItsWrite) {
  const auto repeats = [](const char* fate) {
    SeenAnomaly stale = {"stale-read", "stale read", ""};
    stale.needs["fate"] = fate;
    return RepeatsFailure({"lost", "lost write", ""}, stale);
  };
  EXPECT_TRUE(repeats("never seen"));
  EXPECT_TRUE(repeats("vanished"));
  EXPECT_FALSE(repeats("on one node"));
}

TEST(SearchFindings, TheWarningOfOneRunHidesNoOtherWarning) {
  Night night = SampleNight({"ppp"});
  night.runs[0].first.warnings = {"n1 leaks 30 MB."};
  night.runs[1].first.warnings = {"n2 leaks 4 MB."};
  night.runs[2].first.warnings = {"n1 said: panic: log not found"};
  const NightDigest digest = DigestNight(night);
  for (const std::string& page : {NightPage(digest), NightText(digest)}) {
    EXPECT_THAT(page, testing::HasSubstr("n1 leaks"));
    EXPECT_THAT(page, testing::Not(testing::HasSubstr("n2 leaks")));
    EXPECT_THAT(page, testing::HasSubstr("panic: log not found"));
  }
}

}  // namespace
}  // namespace cleave
