// What a terminal, the report's banner and results.json say of a run.
#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/controller/results/run_results.h"
#include "harness/history/notation.h"
#include "harness/verdict/untried.h"
#include "reports/banner.h"
#include "reports/screen/fit_verdict.h"
#include "reports/screen/summary.h"
#include "targets/registry.h"

namespace cleave {
namespace {

using ::testing::Contains;
using ::testing::ContainsRegex;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::StartsWith;

constexpr char kCutOffLeader[] = R"(nemesis: info leader {"node":"n1"}
    nemesis: invoke start-partition {}
    nemesis: info start-partition {"groups":[["n1"],["n2","n3"]]}
)";

class RunScreen : public testing::Test {
 protected:
  /// Judges a run of `raft` on three nodes, and returns the screen.
  std::string ScreenOf(const std::string& notation, const Json& description = nullptr) {
    TestRecord test;
    test.target = test.options.target = "raft";
    test.target_version = "1.2";
    test.target_description = description;
    test.options.consistency = "linearizable";
    test.options.nodes = 3;
    const RecordedRun run{directory_.path(), ParseNotation(notation), test, Json()};
    Judges judges = JudgesOf(run);
    judges.checkers.resize(1);
    const Judgement judgement = JudgeAndSummarize(run, judges);
    results_ = ResultsJson(judgement, run.history);
    banner_ =
        BannerOfReport({"", run.history, test, nullptr, JudgementFromJson(results_, run.history)});
    piped_ = Summary(judgement, run.history);
    return FitVerdict(LinesForScreen(judgement, run.history), "X", 200, 50);
  }

  TemporaryDirectory directory_;
  Json results_;
  std::string banner_, piped_;
};

TEST_F(RunScreen, APipeKeepsItsFirstLinesAndEndsWithTheHeadlineAndWhatWasNotTried) {
  ScreenOf("p0@n1: w1 ok | p1@n2: r=1");
  EXPECT_THAT(piped_, StartsWith("VALID (promised: linearizable)\n  linearizable: valid ("));
  EXPECT_THAT(piped_, HasSubstr("\n  Summary: raft stayed linearizable.\n  Tested: raft 1.2, "));
  EXPECT_THAT(piped_, testing::ContainsRegex("\n  Not tried: .*the faults .*\n$"));

  const std::string failed = ScreenOf("p0@n1: w1 ok | p0@n1: w2 ok | p1@n2: r=1");
  ASSERT_THAT(failed, StartsWith("INVALID: "));
  const std::string headline = failed.substr(0, failed.find('\n')).substr(sizeof "INVALID:");
  EXPECT_THAT(piped_, testing::EndsWith("\n  Summary: " + headline + "\n"));
}

TEST_F(RunScreen, AValidRunNamesItsFaultsAndWhatItHasNotTried) {
  const std::string screen = ScreenOf(std::string("p0@n1: w1 ok\n") + kCutOffLeader +
                                      "p1@n2: r=1 | nemesis: info stop-partition {}");
  EXPECT_THAT(screen,
              StartsWith("VALID: raft stayed linearizable.\n"
                         "  Tested: raft 1.2, workload register, 3 nodes, under 1 s, seed 1.\n"
                         "  2 operations met a partition.\n"));
  for (const std::string& text : {screen, banner_}) {
    EXPECT_THAT(text,
                HasSubstr("the faults kill, pause, shutdown, power-loss, disk-errors, clock"));
    EXPECT_THAT(text, Not(HasSubstr("passed checks")));
  }
}

TEST_F(RunScreen, AKeyWithSeveralAnomaliesCountsOnce) {
  const std::string screen = ScreenOf(R"(p0: k1.w1 ok | p1: k1.r=nil | p1: k1.r=1 | p0: k1.w2 ok
      p0: k1.w3 ok | p1: k1.r=2 | p1: k1.r=3 | p0: k2.w4 ok)");
  EXPECT_GT(results_["checkers"][0]["anomaly-count"], 1);
  EXPECT_THAT(screen, HasSubstr("in 1 of 2 keys"));
}

TEST_F(RunScreen, ALossHasItsSizeAndItsDecidingSteps) {
  const std::string screen = ScreenOf(std::string(kCutOffLeader) + R"(
      p0@n1: k1.w1 ok | p0@n1: k2.w2 ok | nemesis: info leader {"node":"n2"} | p1@n2: k3.w3 ok
      nemesis: info stop-partition {} | +6000ms | nemesis: info phase {"phase":"final"}
      p1@n2: k1.r=nil | p1@n2: k2.r=nil | p1@n2: k3.r=3 | p2@n1: k1.r=nil | p3@n3: k1.r=nil)");
  const std::string headline =
      "2 of 3 written keys were lost, for example after a partition, when n2 had replaced the "
      "leader n1.";
  EXPECT_THAT(screen, StartsWith("INVALID: " + headline + "\n  lost: The store lost key"));
  EXPECT_THAT(screen, ContainsRegex("partition: n1 .*n1 acknowledged the write of 1 .*"
                                    "n2 was seen to lead.*A read on n2 missed it"));
  EXPECT_THAT(screen, Not(HasSubstr("Also")));
  EXPECT_THAT(banner_, HasSubstr("\"headline\">" + headline + "<"));
  EXPECT_EQ(results_["summary"]["headline"], headline);
}

TEST_F(RunScreen, ALossNamesALeaderThatWasSeenOnlyAtTheEnd) {
  EXPECT_THAT(ScreenOf(std::string(kCutOffLeader) + R"(p0@n1: k1.w1 ok
      nemesis: info stop-partition {} | +6000ms | nemesis: info phase {"phase":"final"}
      p1@n2: k1.r=nil | nemesis: info leader {"node":"n2"})"),
              StartsWith("INVALID: 1 of 1 written key was missing on n2 after a partition, and n2 "
                         "replaced the leader n1.\n"));
}

constexpr char kTwoWrittenKeys[] = R"(p0@n1: k1.w1 ok | p0@n1: k2.w2 ok | +6000ms
    nemesis: info phase {"phase":"final"}
)";
constexpr char kAuditKillsN1[] = R"(nemesis: info handover {"node":"n1","fault":"kill"}
)";
constexpr char kAuditRestartsN1[] = R"(
    nemesis: info handover-ended {"node":"n1","fault":"kill"})";

TEST_F(RunScreen, OneReplicaThatLacksAWriteHasDiverged) {
  const std::string screen =
      ScreenOf(std::string(kTwoWrittenKeys) + "p0@n1: k1.r=1 | p0@n1: k2.r=2\n" + kAuditKillsN1 +
               "p1@n2: k1.r=nil | p1@n2: k2.r=2 | nemesis: info settled {} | p1@n2: k1.r=nil" +
               kAuditRestartsN1);
  EXPECT_THAT(screen, StartsWith("INVALID: The replicas have diverged: 1 of 2 written keys was "
                                 "missing on n2.\n  diverged: n2 lacks key \"k1\", unlike n1.\n"));
  EXPECT_THAT(screen + banner_, Not(ContainsRegex("lost|kill")));
}

TEST_F(RunScreen, TheAuditsFaultsAreMarkedAndAreNoCause) {
  const std::string screen = ScreenOf(std::string(kTwoWrittenKeys) + kAuditKillsN1 +
                                      "p1@n2: k1.r=nil | p1@n2: k2.r=2" + kAuditRestartsN1);
  EXPECT_THAT(screen, StartsWith("INVALID: 1 of 2 written keys was missing on n2.\n"));
  EXPECT_THAT(screen, HasSubstr("kill by the audit: n1"));
}

TEST_F(RunScreen, ALossSaysThatOneNodeAndASampleOfTheKeysWereRead) {
  EXPECT_THAT(ScreenOf(std::string(kTwoWrittenKeys) + "p1@n2: k1.r=nil"),
              StartsWith("INVALID: 1 of 1 key in a sample of the 2 written ones was missing on "
                         "n2.\n  lost: n2 lacks key \"k1\", and no other node was read."));
}

TEST(PipedVerdict, CallsAMeasurementValidOnlyIfItHadALimit) {
  Judgement judgement;
  judgement.results = {{"durability", Verdict::kValid, "a", {}, 0, {}},
                       {"lag", Verdict::kValid, "b", {}, 0, {{"limit-ms", 5}}}};
  EXPECT_EQ(Summary(judgement, History()), "VALID\n  durability: measured (a)\n  lag: valid (b)\n");
}

TEST_F(RunScreen, AStaleReadNamesTheOldLeaderOnlyIfItWasOne) {
  const std::string write = R"(nemesis: info leader {"node":"n2"} | p0@n2: w7 ok | )";
  EXPECT_THAT(ScreenOf(kCutOffLeader + write + "p1@n1: r=nil"),
              StartsWith("INVALID: n1, the old leader, returned null, 1 ms after n2 had "
                         "acknowledged a write of 7, across a partition.\n"));
  EXPECT_THAT(ScreenOf(kCutOffLeader + write + "p1@n3: r=nil"),
              StartsWith("INVALID: A read on n3 returned null, 1 ms after n2 had acknowledged a "
                         "write of 7.\n"));
}

TEST_F(RunScreen, TheOneKillAmongManyPausesIsNeverFolded) {
  std::string pauses;
  for (int i = 0; i < 5; ++i)
    pauses += "nemesis: info start-pause {} | nemesis: info stop-pause {}\n";
  const std::string screen =
      ScreenOf("p0@n1: w1 ok\n" + pauses +
               "nemesis: info start-kill {\"nodes\":[\"n1\"]} | nemesis: info stop-kill {}\n" +
               pauses + "p1@n2: r=nil");
  EXPECT_THAT(screen, HasSubstr(" s  kill: n1\n"));
  EXPECT_THAT(DumpJson(results_["checkers"][0]["anomalies"][0]["detail"]["story"]),
              ContainsRegex("7 more steps.*kill: n1.*8 more steps"));
}

TEST_F(RunScreen, ATestDoubleIsCalledOne) {
  const std::string screen = ScreenOf("p0: w1 ok | p1: r=1", {{"test_double_of", "Table Store"}});
  for (const std::string& text : {screen, banner_}) {
    EXPECT_THAT(text, HasSubstr("A test double stood in for Table Store."));
  }
}

TEST(UntriedByRun, NamesTheOptionsForReplicasAndTransactionsUntilTheyAreUsed) {
  const TargetInfo* const postgres = FindTarget("postgres");
  const History history = ParseNotation("p0: w1 ok");
  TestOptions options;
  options.nodes = 1;
  EXPECT_THAT(UntriedByRun(postgres, options, history),
              ElementsAre("replicas (--topology standby)", "transactions (--workload append)",
                          HasSubstr("other workloads"), StartsWith("the faults kill, ")));
  EXPECT_THAT(UntriedByRun(FindTarget("etcd"), options, history), Contains("replicas (--nodes 3)"));
  options.nodes = 2;
  options.workload = "bank";
  EXPECT_THAT(UntriedByRun(postgres, options, history),
              ElementsAre(HasSubstr("other workloads"), StartsWith("the faults partition, ")));
}

TEST(UntriedByRun, CountsOnlyTheCrashesThatAStormHasRecorded) {
  const History history = ParseNotation(R"(nemesis: info start-storm {"shape":"kill"} | p0: w1 ok
      nemesis: info storm-crash {"node":"n1","power":false})");
  EXPECT_THAT(
      UntriedByRun(nullptr, {}, history),
      ElementsAre("the faults pause, shutdown, power-loss, disk-errors, clock "
                  "(see cleave list faults for more)"));
}

TEST(UntriedByRun, CallsNoFaultUntriedThatAStormMayHaveCaused) {
  EXPECT_THAT(UntriedByRun(nullptr, {}, ParseNotation("nemesis: info start-storm {} | p0: w1 ok")),
              ElementsAre("the faults shutdown, clock (see cleave list faults for more)"));
}

}  // namespace
}  // namespace cleave
