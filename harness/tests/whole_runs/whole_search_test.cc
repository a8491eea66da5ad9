// Tests the command `cleave explore`, with very light runs.
#include <gmock/gmock.h>

#include "harness/cluster/machine_test.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/run_files.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::Not;

class ExploreCommand : public testing::Test {
 protected:
  std::string Cleave(const std::string& arguments, int exit_code) {
    const ProgramResult result =
        RunShell("cd '" + (top_ / ".").string() + "' && timeout 200 " + kProgram + " " + arguments);
    EXPECT_EQ(result.exit_code, exit_code) << arguments << "\n" << result.output;
    return result.output;
  }
  TemporaryDirectory top_;
};

TEST_F(ExploreCommand, WrongWordsAreRefusedBeforeAnythingIsWritten) {
  EXPECT_THAT(Cleave("explore raft --avoid clokc", 254), HasSubstr("'clock'?"));
  EXPECT_THAT(Cleave("explore raft --survives damge", 254), HasSubstr("'damage'?"));
  EXPECT_THAT(Cleave("explore raft --wrokload set", 254), HasSubstr("'--workload'?"));
  EXPECT_THAT(Cleave("explore raft --bug x", 254), testing::StartsWith("cleave: unknown bug"));
  Cleave("explore raft --budget 0", 254);
  Cleave("explore raft --shrink-budget soon", 254);
  Cleave("explore raft --known @kill", 254);
  Cleave("test raft --rounds 1 --nemesis kill", 254);
  Cleave("test raft --sequences usual --nemesis kill,damage", 254);
  EXPECT_FALSE(exists(top_ / "store"));
}

class ExploringEndToEnd : public ExploreCommand {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
};

TEST_F(ExploringEndToEnd, TheDefaultFaultsCatchADeposedLeader) {
  // The first sequence keeps the leader cut off until the others serve, however long that takes.
  EXPECT_THAT(
      Cleave("test raft --bug stale-read --nodes 3 --rate 200 --rounds 1 --time-limit 1h", 1),
      HasSubstr("stale"));
}

TEST_F(ExploringEndToEnd, ShardsFindABugResumeAndMerge) {
  const std::string search =
      "explore raft --bug log-not-persisted --nodes 1 --workload set --rate 200 --op-timeout 5s "
      "--nemesis kill --no-online --first --seed 1 ";
  for (const char* shard : {"--shard 1/2 --output a", "--shard 2/2 --output b"})
    EXPECT_THAT(Cleave(search + shard, 1), testing::ContainsRegex("finding: .*\n  report: "));
  const size_t runs = ReadNight(top_ / "a").runs.size() + ReadNight(top_ / "b").runs.size();
  EXPECT_THAT(Cleave(search + "--shard 1/2 --output a --known crashed", 1), HasSubstr("resuming"));
  EXPECT_THAT(Cleave("suite merge a b --output whole", 1), HasSubstr("1 of 1 faults"));
  const Night whole = ReadNight(top_ / "whole");
  EXPECT_EQ(whole.runs.size(), runs);
  EXPECT_THAT(whole.problems, testing::IsEmpty());
  EXPECT_THAT(whole.tests.at(0).command, HasSubstr("--no-online"));
  // --first cuts the other runs short, so some may have passed.
  for (const NightRun& run : whole.runs) {
    if (run.first.judgement.verdict != Verdict::kInvalid) continue;
    EXPECT_TRUE(exists(top_ / "whole" / run.first.directory / "report.html"));
  }
  EXPECT_THAT(ReadFileEnd(top_ / "whole/index.html"), HasSubstr("it needs more nodes"));
  EXPECT_THAT(ReadFileEnd(top_ / "whole/index.html"), HasSubstr("Where the time went"));
}

TEST_F(ExploringEndToEnd, ARunThatOutlastsTheBudgetEndsEarlyAndGetsItsVerdict) {
  // All clients send at once, so their first requests are enough for a valid run.
  Cleave(
      "explore raft --nodes 1 --workload set --nemesis none --concurrency 20 --rate 0 "
      "--op-timeout 20s --time-limit 1h --budget 3s --jobs 1 --output out",
      0);
  const Night night = ReadNight(top_ / "out");
  ASSERT_EQ(night.runs.size(), 1U);
  EXPECT_EQ(night.runs[0].first.judgement.verdict, Verdict::kValid);
}

TEST_F(ExploringEndToEnd, ARunWhoseServerHasCrashedEndsWithoutWaitingForItsRecovery) {
  top_.Write("store.json",
             R"({"name": "s", "offers": {"set": ["add", "read"]}, "nodes": 1,
    "start": ["sh", "-c", "test -e {data}/once && exec sleep 999; touch {data}/once {data}/up; )"
             R"(until test -e {data}/asked; do sleep 0.1; done; rm {data}/up; kill -ABRT $$"],
    "ready": ["test", "-e", "{data}/up"],
    "client": ["sh", "-c", "touch {data}/asked; exec sleep 999"]})");
  EXPECT_THAT(Cleave("explore store.json --nodes 1 --workload set --nemesis none --op-timeout 1s "
                     "--time-limit 1h --recovery-time 1h --budget 1h --jobs 1 --first --output out",
                     1),
              testing::AllOf(HasSubstr("crashed"), Not(HasSubstr("did-not-recover"))));
}

TEST_F(ExploringEndToEnd, AVacuousRunKeepsItsLogs) {
  Cleave("explore raft --nodes 1 --workload set --nemesis none --ops 1 --concurrency 1 "
         "--budget 8s --output out",
         2);
  const auto run = top_ / "out" / ReadNight(top_ / "out").runs.at(0).first.directory;
  EXPECT_TRUE(exists(run / "nodes/n1/raft.log"));
  EXPECT_FALSE(exists(run / "data-folder.txt"));
}

TEST_F(ExploringEndToEnd, ARowOfASuiteExploresUntilItsCanarySings) {
  top_.Write("night.json", R"({"tests": [
    {"name": "canary", "explore": "3m", "expect": "invalid", "args": ["raft", "--nodes=1",
     "--bug=lost-update-cas", "--workload=register", "--rate=0", "--nemesis=none"]},
    {"name": "plain", "args": "raft --nodes 1 --nemesis none --op-timeout 20s --ops 100"}]})");
  Cleave("suite night.json --output out", 0);
  const Night night = ReadNight(top_ / "out");
  EXPECT_EQ(night.runs.at(0).test, "plain");
  EXPECT_EQ(night.runs.back().first.judgement.verdict, Verdict::kInvalid);
}

}  // namespace
}  // namespace cleave
