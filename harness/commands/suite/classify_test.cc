// Tests what a run means for its night, and when it runs.
#include "harness/commands/suite/classify.h"

#include <gmock/gmock.h>

#include "harness/commands/suite/results/sample_night_test.h"
#include "harness/commands/suite/run_queue.h"

namespace cleave {
namespace {

class Classify : public testing::Test {
 protected:
  /// "failed lost", for a run with these anomalies.
  std::string Of(const std::vector<std::string>& anomalies, const char* otherwise = "valid") {
    run_.first.judgement.verdict =
        anomalies.empty() ? VerdictNamed(otherwise).value() : Verdict::kInvalid;
    run_.first.judgement.judged = true;
    run_.first.anomalies.clear();
    for (const std::string& name : anomalies)
      run_.first.anomalies.push_back({name, name == "G2-item" ? "write skew" : name, ""});
    ClassifyRun(expectation_, &run_);
    return StatusName(run_.status) + (run_.causes.empty() ? "" : " " + run_.causes[0]);
  }
  Expectation expectation_;
  NightRun run_;
};

TEST_F(Classify, TheEnvironmentIsToldApartFromTheStore) {
  EXPECT_EQ(Of({}), "passed");
  EXPECT_EQ(Of({}, "vacuous"), "undecided vacuous");
  run_.first.error = "timeout";
  EXPECT_EQ(Of({}, "unknown"), "error timeout");
  EXPECT_EQ(Of({"lost"}), "failed lost");
}

TEST_F(Classify, ATicketExcusesOnlyItsOwnAnomaly) {
  expectation_.known = {{{"G1*"}, "T-1"}};
  EXPECT_EQ(Of({"G1a", "G1c"}), "known G1a");
  EXPECT_EQ(run_.ticket, "T-1");
  EXPECT_EQ(Of({"G1a", "lost"}), "failed lost");
  EXPECT_EQ(run_.ticket, "");
}

TEST_F(Classify, ATicketWithATextExcusesOnlyTheRunsAndCrashesThatHaveIt) {
  expectation_.known = {{{"lost@power-loss", "*@out of range"}, "T-1"}};
  run_.explored.words = {"--nemesis", "kill"};
  EXPECT_EQ(Of({"lost"}), "failed lost");
  run_.explored.words = {"--nemesis", "kill,power-loss:all"};
  EXPECT_EQ(Of({"lost"}), "known lost");
  run_.first.anomalies = {{"crashed", "crashed", "", "panic: 7 is out of range"},
                          {"did-not-recover", "did-not-recover", ""}};
  ClassifyRun(expectation_, &run_);
  EXPECT_EQ(run_.status, RunStatus::kKnown);
  run_.first.anomalies.push_back({"crashed", "crashed", "", "panic: nil pointer"});
  ClassifyRun(expectation_, &run_);
  EXPECT_EQ(run_.status, RunStatus::kFailed);
}

TEST_F(Classify, AVacuousRepetitionDoesNotConfirmThatANodeStaysDown) {
  run_.alone.emplace().judgement = {Verdict::kVacuous};
  EXPECT_EQ(Of({"did-not-recover"}), "undecided did-not-recover");
}

TEST_F(Classify, ACanaryMustShowItsKindAndNothingForbidden) {
  expectation_.expect = {"write-skew"};
  expectation_.never = {"lost update"};
  EXPECT_EQ(Of({"G2", "G2-item"}), "passed");
  EXPECT_EQ(Of({"G2"}), "failed G2");
  EXPECT_EQ(Of({"G2-item", "lost-update"}), "failed lost-update");
  EXPECT_EQ(Of({}), "missed no write-skew");
  EXPECT_EQ(Of({}, "unknown"), "undecided unknown");
}

TEST_F(Classify, ACanaryAcceptsOnlyWhatItsCauseExplains) {
  for (const char* cause : {"stale-read", "lost", "G2-item", "duplicate"}) {
    expectation_.expect = {cause};
    for (const std::string other : {"crashed", "did-not-recover", "read-of-unwritten", "corrupt"}) {
      expectation_.also = {};
      EXPECT_EQ(Of({cause, other}), "failed " + other) << cause;
      expectation_.also = {other};
      EXPECT_EQ(Of({cause, other}), "passed") << cause;
    }
  }
  expectation_.expect = {"stale-read"};
  EXPECT_EQ(Of({"stale-read", "non-linearizable", "G-single-realtime"}), "passed");
  EXPECT_EQ(Of({"stale-read", "lost"}), "failed lost");
  expectation_.expect = {"lost"};
  EXPECT_EQ(Of({"stale-read", "lost", "diverged"}), "passed");
  expectation_.expect = {"G2-item"};
  EXPECT_EQ(Of({"G2-item", "lost-update"}), "failed lost-update");
}

TEST_F(Classify, ACanaryMayStopOnlyIfItForbidsNothingAndItsFaultsHaveBegun) {
  expectation_.expect = {"stale-read"};
  expectation_.names_faults = true;
  run_.first.judgement.left_out = Omissions{.idle = {"kill"}, .cut_short = true};
  EXPECT_EQ(Of({"stale-read"}), "undecided cut short");
  run_.first.judgement.left_out = Omissions{.struck = {"kill"}, .cut_short = true};
  EXPECT_EQ(Of({"stale-read"}), "passed");
  expectation_.never = {"lost"};
  EXPECT_EQ(Of({"stale-read"}), "undecided cut short");
}

TEST_F(Classify, ATicketCoversNoConsequenceThatCameBeforeItsFault) {
  expectation_.known = {{{"id:lost-write-after-kill"}, "T-1"}};
  for (const std::string fault : {"kill:one", "pause:one"}) {
    Of({"lost", "stale-read"});
    run_.first.anomalies = {{"lost", "lost write", ""}, {"stale-read", "stale read", ""}};
    run_.first.anomalies[0].needs = ParseJson(R"({"faults": ["kill:one", "pause:one"]})");
    run_.first.anomalies[1].needs = {{"faults", Json::array({fault})}};
    ClassifyRun(expectation_, &run_);
    EXPECT_EQ(run_.status, fault == "kill:one" ? RunStatus::kKnown : RunStatus::kFailed);
  }
}

TEST_F(Classify, ARunToCompareWithMayShowTheFindingAndNothingElse) {
  expectation_.allow = {"write skew"};
  EXPECT_EQ(Of({}), "passed");
  EXPECT_EQ(Of({"G2-item"}), "passed");
  EXPECT_EQ(Of({"G2-item", "G0"}), "failed G0");
}

TEST_F(Classify, AnotherVersionNeedNotShowTheAnomalyButExcusesNoOther) {
  expectation_.expect = {"lost"};
  expectation_.versions = {{"<11.6.2"}, "", "", {"G2*"}};
  run_.first.store_version = "11.8.3";
  EXPECT_EQ(Of({}), "other-version lost");
  EXPECT_EQ(Of({"G2-item"}), "other-version lost");
  EXPECT_EQ(Of({"G0"}), "failed G0");
  EXPECT_EQ(Of({"lost"}), "passed");
  run_.first.store_version = "10.11.3";
  EXPECT_EQ(Of({"G2-item"}), "failed G2-item");
}

TEST_F(Classify, DidNotRecoverOnABusyMachineIsRepeatedAndNeverPasses) {
  Of({"did-not-recover"});
  EXPECT_FALSE(NeedsRepeatAlone(run_));
  run_.first.load = 3;
  EXPECT_TRUE(NeedsRepeatAlone(run_));
  Of({"did-not-recover", "lost"});
  EXPECT_FALSE(NeedsRepeatAlone(run_));
  run_.alone = run_.first;
  EXPECT_EQ(Of({"did-not-recover"}), "failed did-not-recover");
  EXPECT_FALSE(NeedsRepeatAlone(run_));
  run_.alone.emplace().judgement = {Verdict::kValid};
  EXPECT_EQ(Of({"did-not-recover"}), "undecided did-not-recover");
}

TEST(RunQueue, RepeatsOnAnIdleMachineThenGoesRoundByRoundWithinTheBudget) {
  Night night = SampleNight({"--", "--", "f-"});
  night.runs[0].causes = {"did-not-recover"};
  night.runs[0].first.jobs = 2;
  night.runs[0].first.seconds = 50;
  Suite suite;
  suite.tests.resize(3);
  for (SuiteTest& test : suite.tests) test.estimate = 1;
  RunQueue queue(suite, night);
  EXPECT_EQ(queue.WorkLeft(), 104);
  EXPECT_FALSE(queue.Next(100, false));
  EXPECT_TRUE(queue.Next(100, true).value_or(QueuedRun()).repeats);
  std::vector<size_t> order;
  while (const auto run = queue.Next(10, false)) order.push_back(run->test);
  EXPECT_THAT(order, testing::ElementsAre(0U, 1U, 0U, 1U));
}

}  // namespace
}  // namespace cleave
