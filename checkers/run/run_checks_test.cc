// Tests of the checkers stats, availability and vacuous, and of the registry.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/run/run_checkers.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;

constexpr const char* kKill =
    "p0@n1: w1 ok | p1@n2: r=1\n"
    "nemesis: invoke start-kill null\n"
    "nemesis: info start-kill {\"nodes\":[\"n1\"],\"evidence\":{\"effective\":true}}\n"
    "+100ms | p0@n1: w2 fail connection-refused | p1@n2: r=1\n"
    "+400ms | nemesis: invoke stop-kill null | +10ms\n"
    "nemesis: info stop-kill {\"nodes\":[\"n1\"],\"evidence\":{\"effective\":true}}\n"
    "+250ms | p0@n1: w3 ok | p1@n2: r=3\n";

TEST(Stats, CountsOutcomesPerFunctionWithTheirErrors) {
  const CheckResult result = CheckStats(ParseNotation(kKill), {});
  EXPECT_EQ(result.verdict, Verdict::kValid);
  EXPECT_EQ(result.data["by-function"]["write"]["ok"], 2);
  EXPECT_EQ(result.data["by-function"]["write"]["fail"], 1);
  EXPECT_EQ(result.data["by-function"]["write"]["errors"]["connection-refused"], 1);
  EXPECT_EQ(result.data["total"]["latency-ms"]["ok"]["p50"], 1.0);
}

TEST(Stats, AFunctionThatNeverSucceededIsUnknown) {
  const CheckResult result = CheckStats(ParseNotation("p0: w1 ok | p0: r fail"), {});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("no read was ever ok"));
}

TEST(Stats, ACasThatNeverSucceedsIsNoProblem) {
  EXPECT_EQ(CheckStats(ParseNotation("p0: w1 ok | p0: c1>2 mismatch"), {}).verdict,
            Verdict::kValid);
  EXPECT_EQ(CheckStats(ParseNotation("p0: c1>2 mismatch"), {}).verdict, Verdict::kUnknown);
}

TEST(Stats, AHistoryWithoutOperationsIsUnknown) {
  EXPECT_EQ(CheckStats(ParseNotation(""), {}).verdict, Verdict::kUnknown);
}

TEST(Availability, ReportsErrorAndRecoveryPerNodeAndFault) {
  const CheckResult result = CheckAvailability(ParseNotation(kKill), {});
  EXPECT_EQ(result.verdict, Verdict::kValid);
  const Json& fault = result.data["faults"][0];
  EXPECT_EQ(fault["fault"], "kill");
  EXPECT_EQ(fault["nodes"]["n1"]["first-error-ms"], 102.0);
  EXPECT_TRUE(fault["nodes"]["n2"]["first-error-ms"].is_null());
  EXPECT_EQ(fault["nodes"]["n1"]["recovery-ms"], 252.0);
  EXPECT_EQ(fault["nodes"]["n2"]["recovery-ms"], 254.0);
  EXPECT_EQ(fault["touched"][0], "n1");
  EXPECT_GT(result.data["by-node"]["n1"]["longest-gap-ms"], 700.0);
}

TEST(Availability, ACasThatFailedOnTheValueIsAnAnswer) {
  const CheckResult result =
      CheckAvailability(ParseNotation("nemesis: info start-kill {\"nodes\":[\"n1\"]}\n"
                                      "p0@n1: c1>2 mismatch | p0@n1: c1>2 saw=3 | p0@n1: w1 fail"),
                        {});
  const Json& node = result.data["faults"][0]["nodes"]["n1"];
  EXPECT_EQ(node["first-error-ms"], 6.0);  // the write
  EXPECT_EQ(result.data["by-node"]["n1"]["ok"], 2);
  EXPECT_EQ(result.data["by-node"]["n1"]["not-ok"], 1);
}

TEST(Availability, ReportsTheLongestGapPerNodeAndFault) {
  const CheckResult result = CheckAvailability(ParseNotation(kKill), {});
  const Json& fault = result.data["faults"][0];
  // n1 had no answer at all until it had recovered; n2 one, 104 ms after the fault.
  EXPECT_EQ(fault["nodes"]["n1"]["longest-gap-ms"], 769.0);
  EXPECT_EQ(fault["nodes"]["n2"]["longest-gap-ms"], 666.0);
  EXPECT_EQ(fault["longest-gap-ms"], 664.0);
}

// Nothing succeeds during a kill and a pause, which overlap. A read succeeds during the partition.
constexpr const char* kSilence =
    "p0: w1 ok\n"
    "nemesis: info start-kill {} | +1000ms | p0: w2 info\n"
    "nemesis: info start-pause {} | +1000ms | p1: r fail\n"
    "nemesis: invoke stop-kill null\n"
    "nemesis: info stop-kill {} | +1000ms\n"
    "nemesis: invoke stop-pause null\n"
    "nemesis: info stop-pause {}\n"
    "nemesis: info start-partition {} | p2: r=1\n"
    "nemesis: invoke stop-partition null\n";

TEST(Availability, TheReasonSaysDuringWhichFaultsNothingSucceeded) {
  const CheckResult result = CheckAvailability(ParseNotation(kSilence), {});
  EXPECT_EQ(result.verdict, Verdict::kValid);
  EXPECT_THAT(
      result.reason,
      StartsWith("nothing succeeded during 2 of 3 faults (1 kill, 1 pause), 3.01 s in all;"));
  EXPECT_TRUE(result.data["faults"][0]["first-ok-ms"].is_null());
  EXPECT_EQ(result.data["faults"][2]["first-ok-ms"], 2.0);
}

TEST(Availability, AnAnswerToAnEarlierCallIsNoSuccessDuringTheFault) {
  const CheckResult result =
      CheckAvailability(ParseNotation("p0: w1\nnemesis: info start-kill {}\np0: ok | +1000ms\n"
                                      "nemesis: invoke stop-kill null\n"),
                        {});
  EXPECT_THAT(result.reason, StartsWith("nothing succeeded during 1 of 1 fault "));
}

// The end of the run had cut the demo's last fault off after 268 ms.
TEST(Availability, AFaultThatIsShorterThanAnElectionSaysNothing) {
  const CheckResult result =
      CheckAvailability(ParseNotation("p0: w1 ok\nnemesis: info start-pause {} | +268ms\n"
                                      "nemesis: invoke stop-pause null\n"),
                        {});
  EXPECT_THAT(result.reason, StartsWith("the longest downtime"));
}

// n2 answers soon after the kill, n1 only 700 ms after the heal.
constexpr const char* kSlowNode =
    "p0@n1: w1 ok | p1@n2: r=1 | +1000ms | p1@n2: r=1\n"
    "nemesis: info start-kill {} | +300ms | p1@n2: r=1\n"
    "nemesis: invoke stop-kill null | nemesis: info stop-kill {}\n"
    "p1@n2: r=1 | +700ms | p0@n1: r=1\n";

TEST(Availability, AllIsWellWhenEveryNodeThatServedBeforeServesAgain) {
  const Json faults = CheckAvailability(ParseNotation(kSlowNode), {}).data["faults"];
  EXPECT_EQ(faults[0]["recovery-ms"], 2.0);
  EXPECT_EQ(faults[0]["all-recovered-ms"], 704.0);
  EXPECT_EQ(faults[0]["longest-gap-ms"], 702.0);  // until all is well, not only until the heal
  // n3 never served, so nobody waits for it.
  const std::string third = std::string("p2@n3: r fail\n") + kSlowNode;
  EXPECT_EQ(CheckAvailability(ParseNotation(third), {}).data["faults"][0]["all-recovered-ms"], 704);
}

TEST(Availability, AFaultThatNeverHealedHasNoRecovery) {
  const CheckResult result = CheckAvailability(
      ParseNotation("p0@n1: w1 ok | nemesis: info start-kill {} | +2000ms | p0@n1: w2 info"), {});
  const Json& fault = result.data["faults"][0];
  EXPECT_TRUE(fault["all-recovered-ms"].is_null());
  EXPECT_EQ(fault["longest-gap-ms"], 2002.0);
  EXPECT_TRUE(result.data["latency-ms"]["during"]["kill"].is_null());
}

TEST(Availability, OverlappingFaultsAreNotAlone) {
  const auto alone = [&](const std::string& notation) {
    const CheckResult result = CheckAvailability(ParseNotation(notation), {});
    std::vector<bool> each;
    for (const Json& fault : result.data["faults"]) {
      each.push_back(fault["alone"].get<bool>());
    }
    return each;
  };
  EXPECT_EQ(alone("p0: w1 ok\nnemesis: info start-kill {}\nnemesis: info start-pause {}\n"
                  "nemesis: info stop-kill {}\nnemesis: info stop-pause {}\n"
                  "nemesis: info start-kill {}\nnemesis: info stop-kill {}\n"),
            (std::vector<bool>{false, false, true}));
}

TEST(Availability, ARequestThatAFaultMayHaveMetIsNotWithoutFaults) {
  const CheckResult result = CheckAvailability(
      ParseNotation("p0: w1 | +9ms | p0: ok | p1: w2\nnemesis: invoke start-kill {}\np0: w3\n"
                    "nemesis: info start-kill {}\nnemesis: info stop-kill {}\n"
                    "+300ms | p0: ok | p1: ok"),
      {});
  EXPECT_EQ(result.data["latency-ms"]["without-faults"]["max"], 10.0);
}

TEST(Availability, LatencyIsMeasuredWithoutFaultsAndDuringThem) {
  const CheckResult result =
      CheckAvailability(ParseNotation("p0: w1 | +9ms | p0: ok\nnemesis: info start-kill {}\n"
                                      "p0: w2 | +49ms | p0: ok\nnemesis: info stop-kill {}\n"
                                      "p0: w3 | +99ms | p0: ok | p0: w4 | +9ms | p0: ok"),
                        {});
  const Json& latency = result.data["latency-ms"];
  EXPECT_EQ(latency["during"]["kill"]["max"], 50.0);
  EXPECT_EQ(latency["without-faults"]["count"], 2);  // w3 was called before all was well again
  EXPECT_EQ(latency["without-faults"]["max"], 10.0);
}

// At the end of a run, a client that was cut off waited 5 s for its answer, and nobody else asked.
TEST(Availability, WhenClientsHaveStoppedSilenceIsNoFailure) {
  const std::string run = "p0: w1 ok | p1: w2 | p0: w3 ok | +5000ms | p1: info\n";
  const std::string stopped = "nemesis: info phase {\"phase\":\"heal\",\"clients-stopped-ms\":6}";
  EXPECT_EQ(CheckAvailability(ParseNotation(run), {}).data["longest-gap-ms"], 5001.0);
  const Json data = CheckAvailability(ParseNotation(run + stopped), {}).data;
  EXPECT_EQ(data["longest-gap-ms"], 3.0);
  EXPECT_EQ(data["write-gap-ms"], 3.0);
  EXPECT_EQ(data["served-share"], 1.0);
}

TEST(Availability, AnEmptyHistoryHasNoFigures) {
  EXPECT_EQ(CheckAvailability(ParseNotation(""), {}).verdict, Verdict::kValid);
}

std::string Busy(int operations) {
  std::string notation;
  for (int i = 0; i < operations; ++i) notation += "p0: w1 ok | p1: r=1\n";
  return notation;
}

Verdict Guard(const std::string& notation, std::vector<std::string> faults = {}) {
  CheckOptions options;
  options.requested_faults = std::move(faults);
  return CheckVacuous(ParseNotation(notation), options).verdict;
}

TEST(Vacuous, TooFewOkOperationsProveNothing) {
  EXPECT_EQ(Guard(Busy(4)), Verdict::kVacuous);
  EXPECT_EQ(Guard(Busy(5)), Verdict::kValid);
}

TEST(Vacuous, WritesThatNobodyReadProveNothing) {
  std::string notation;
  for (int i = 0; i < 20; ++i) notation += "p0: w1 ok\n";
  EXPECT_EQ(Guard(notation), Verdict::kVacuous);
  EXPECT_EQ(Guard(notation + "p0: r fail"), Verdict::kVacuous);
  EXPECT_EQ(Guard(notation + "p0: r=1"), Verdict::kValid);
}

std::string Repeated(const std::string& line) {
  std::string notation;
  for (int i = 0; i < 20; ++i) notation += line + "\n";
  return notation;
}

TEST(Vacuous, PutsWithoutAGetProveNothing) {
  EXPECT_EQ(Guard(Repeated("p0: put(1) ok")), Verdict::kVacuous);
  EXPECT_EQ(Guard(Repeated("p0: put(1) ok") + "p0: get()=1"), Verdict::kValid);
}

TEST(Vacuous, TransactionsWithoutAReadProveNothing) {
  EXPECT_EQ(Guard(Repeated("p0: ax1 ok")), Verdict::kVacuous);
  EXPECT_EQ(Guard(Repeated("p0: ax1 ok") + "p0: rx info"), Verdict::kVacuous);
  EXPECT_EQ(Guard(Repeated("p0: ax1 ok") + "p0: rx1 ok"), Verdict::kValid);
}

TEST(Vacuous, ACasThatNeverSucceedsIsNoProblem) {
  EXPECT_EQ(Guard(Busy(9) + "p0: c1>2 mismatch"), Verdict::kValid);
}

std::string WhyVacuous(const std::string& notation) {
  const CheckResult result = CheckVacuous(ParseNotation(notation), {});
  return result.verdict == Verdict::kVacuous ? result.reason : "";
}

TEST(Vacuous, ACasThatWasNeverAnsweredProvesNothing) {
  const std::string refused = Repeated("p0: c1>2 fail noperm") + "p0: c1>2 info timeout\n";
  EXPECT_EQ(WhyVacuous(Busy(9) + refused), "no cas was answered, of 21 (20 ended with \"noperm\")");
  // The client may have compared by itself, so only a success shows that a cas can work.
  const std::string never = "no cas was ok, although 21 met no mismatch (20 ended with \"noperm\")";
  EXPECT_EQ(WhyVacuous(Busy(9) + refused + "p1: c7>8 saw=1"), never);
  EXPECT_EQ(WhyVacuous(Busy(9) + refused + "p1: c7>8 mismatch"), never);
  EXPECT_EQ(WhyVacuous(Busy(9) + refused + "p1: c1>2 ok"), "");
}

TEST(Vacuous, AnErrorOfOtherFunctionsExcusesOnlyTheCasThatMetTheSameOutage) {
  const std::string begin = Busy(9) + "p1: c7>8 mismatch | p0: r fail busy\n";
  EXPECT_THAT(WhyVacuous(begin + Repeated("p1: c1>2 fail busy | p0: w1 ok")),
              StartsWith("no cas was ok"));
  EXPECT_EQ(WhyVacuous(begin + Repeated("p1: c1>2 fail busy | p0: w1 fail busy") + "p0: w1 ok"),
            "");
}

TEST(Vacuous, TransactionsThatOnlyReadDoNotStandInForThoseThatWrite) {
  const std::string refused = Repeated("p0: rx ok") + Repeated("p0: ax1 fail read-only");
  EXPECT_EQ(WhyVacuous(refused), "no txn that writes was ok, of 20 (20 ended with \"read-only\")");
  EXPECT_EQ(WhyVacuous(refused + "p0: ax2 ok"), "");
}

TEST(Vacuous, ARunWithoutAnAnswerQuotesTheCommonestError) {
  EXPECT_THAT(WhyVacuous("p0: r fail other\n" + Repeated("p0: w1 fail no-prepare")),
              StartsWith("no operation was ok (20 ended with \"no-prepare\")"));
}

TEST(Vacuous, ARequestedFaultThatNeverStartedProvesNothing) {
  EXPECT_EQ(Guard(Busy(9), {"partition:halves"}), Verdict::kVacuous);
}

TEST(Vacuous, AnEffectiveFaultDuringOperationsIsProof) {
  EXPECT_EQ(Guard(Busy(9) + kKill, {"kill"}), Verdict::kValid);
}

TEST(Vacuous, OfAPackageOneFaultMustTakeEffect) {
  CheckOptions options;
  options.package_faults = {"kill", "pause"};
  EXPECT_EQ(CheckVacuous(ParseNotation(Busy(9)), options).verdict, Verdict::kVacuous);
  const CheckResult result = CheckVacuous(ParseNotation(Busy(9) + kKill), options);
  EXPECT_EQ(result.verdict, Verdict::kValid);
  EXPECT_THAT(result.reason, HasSubstr("pause: never started"));
}

TEST(Vacuous, TheIdleFaultsOfAPackageAreNotChecked) {
  CheckOptions options;
  options.package_faults = {"kill", "pause"};
  const CheckResult result = CheckVacuous(ParseNotation(Busy(9) + kKill), options);
  ASSERT_EQ(result.unchecked.size(), 1U);
  EXPECT_EQ(result.unchecked[0].Words(), "the fault pause (never started)");
}

TEST(Vacuous, AFaultThatTookNoEffectProvesNothing) {
  const std::string partition =
      "nemesis: info start-partition {\"shape\":\"halves\",\"evidence\":{\"dropped\":0}}\n" +
      Busy(3) +
      "nemesis: invoke stop-partition null\n"
      "nemesis: info stop-partition {\"evidence\":{\"dropped\":0,\"effective\":false}}\n";
  EXPECT_EQ(Guard(Busy(9) + partition, {"partition:halves"}), Verdict::kVacuous);
}

TEST(Vacuous, AFaultDuringWhichNothingWasCalledProvesNothing) {
  const std::string pause =
      "nemesis: info start-pause {\"evidence\":{\"effective\":true}}\n"
      "nemesis: invoke stop-pause null\n"
      "nemesis: info stop-pause {\"evidence\":{\"effective\":true}}\n";
  EXPECT_EQ(Guard(Busy(9) + pause, {"pause"}), Verdict::kVacuous);
}

TEST(Vacuous, AFaultMeetsOperationsThatAreOpenOrFailAtItsEdges) {
  const std::string ask = "nemesis: invoke start-kill null\n";
  const std::string begin = "nemesis: info start-kill {\"evidence\":{\"effective\":true}}\n";
  const std::string stop = "nemesis: invoke stop-kill null\n", end = "nemesis: info stop-kill {}\n";
  const std::string fault = ask + begin + stop + end;
  const std::pair<std::string, bool> cases[] = {
      {"p2: w2\n" + fault + "p2: ok\n", true},
      {"p2: w2\n" + ask + begin + "p2: info\n" + stop + end, true},
      {ask + "p2: w2 fail\n" + begin + stop + end, true},
      {ask + begin + stop + "p2: w2 info\n" + end, true},
      {fault + "p2: w2 fail\n", true},
      {fault, false},
      {"p2: w2 info\n" + fault, false},
      {"p2: w2 fail\n" + fault, false},
      {ask + "p2: w2 ok\n" + begin + stop + end, false},
      {fault + "p2: c1>2 mismatch\n", false},
      {fault + "p2: w2 ok | p2: w3 fail\n", false}};
  for (const auto& [middle, met] : cases) {
    EXPECT_EQ(Guard(Busy(9) + middle + Busy(1), {"kill"}) == Verdict::kValid, met) << middle;
  }
}

TEST(Vacuous, AnActionMustSucceedOnceAndNeedNotMeetAnOperation) {
  const auto compact = [](const std::string& succeeded) {
    return "nemesis: info start-compact {\"evidence\":{\"action\":true}}\n"
           "nemesis: info stop-compact {\"evidence\":{\"effective\":" +
           succeeded + "}}\n" + Busy(9);
  };
  EXPECT_EQ(Guard(compact("false") + compact("false"), {"compact"}), Verdict::kVacuous);
  EXPECT_EQ(Guard(compact("false") + compact("true"), {"compact"}), Verdict::kValid);
}

TEST(Vacuous, TheReasonForALackOfEffectIsQuoted) {
  CheckOptions options;
  options.requested_faults = {"clock"};
  const std::string clock =
      R"(nemesis: info start-clock {"evidence":{"effective":false,"why":"no vDSO"}})";
  EXPECT_THAT(CheckVacuous(ParseNotation(Busy(9) + clock), options).reason,
              HasSubstr("clock: never showed an effect (no vDSO)"));
}

// A store that needs a majority is right to stop when all nodes are killed. Later answers show what
// survived. But if the store never answers again, only its time before the fault was tested.
TEST(Vacuous, AFaultDuringWhichNothingSucceededIsProvenByLaterAnswers) {
  const std::string kill =
      "nemesis: info start-kill {\"evidence\":{\"effective\":true}}\n"
      "p0: w1 fail\n"
      "nemesis: invoke stop-kill null\n"
      "nemesis: info stop-kill {\"evidence\":{\"effective\":true}}\n";
  EXPECT_EQ(Guard(Busy(9) + kill + "p0: r fail", {"kill"}), Verdict::kVacuous);
  EXPECT_EQ(Guard(Busy(9) + kill + "p0: r=1", {"kill"}), Verdict::kValid);
}

TEST(Vacuous, AFaultThatCouldNotBeInjectedProvesNothing) {
  const std::string kill = "nemesis: info start-kill {\"error\":\"no such process\"}\n";
  CheckOptions options;
  options.requested_faults = {"kill"};
  const CheckResult result = CheckVacuous(ParseNotation(Busy(9) + kill + Busy(1)), options);
  EXPECT_EQ(result.verdict, Verdict::kVacuous);
  EXPECT_THAT(result.reason, HasSubstr("could not be injected (no such process)"));
}

TEST(Registry, EveryNameAndAliasIsFound) {
  for (const CheckerInfo& info : Checkers()) EXPECT_EQ(FindChecker(info.name), &info);
  for (const char* alias : {"register", "cas-register", "set-full", "list-append", "guard"}) {
    EXPECT_NE(FindChecker(alias), nullptr) << alias;
  }
  EXPECT_EQ(FindChecker("lineralizable"), nullptr);
}

TEST(Registry, AnExceptionOfACheckerBecomesUnknown) {
  const CheckerInfo throws{"throws", "", [](const History&, const CheckOptions&) -> CheckResult {
                             throw std::runtime_error("broken");
                           }};
  const CheckResult result = RunChecker(throws, ParseNotation(""), {});
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_EQ(result.reason, "broken");
  EXPECT_EQ(result.checker, "throws");
}

}  // namespace
}  // namespace cleave
