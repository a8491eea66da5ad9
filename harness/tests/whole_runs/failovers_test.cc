// Whole runs with --failovers and its limits, and runs that test no failover although they seem to.
#include "reports/sections/failovers.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/cluster/machine_test.h"
#include "harness/record/run_directory.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class FailoverEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
  }
  ProgramResult Run(const std::string& words) {
    return RunCleave("test " + words + " --quiet --store " + (folder_.path() / "store").string());
  }
  std::filesystem::path Latest() const { return folder_.path() / "store/latest"; }
  std::string Schedule(const std::string& text) {
    std::ofstream(folder_.path() / "faults.json") << text;
    return " --schedule " + (folder_.path() / "faults.json").string();
  }

  TemporaryDirectory folder_;
};

TEST_F(FailoverEndToEnd, EachWayReplacesTheLeaderAndALimitJudgesTheDowntime) {
  const ProgramResult run = Run("raft --nodes 3 --failovers 3 --op-timeout 500ms --rate 200");
  ASSERT_EQ(run.exit_code, 0) << run.output;
  for (const char* way : {"crash", "freeze", "isolation"}) EXPECT_THAT(run.output, HasSubstr(way));
  const Judgement results = JudgementFromJson(ReadJson(Latest() / "results.json"));
  const Json& rows = ListAt(FailoverData(results), "rows");
  ASSERT_GE(rows.size(), 3U);
  for (const Json& row : rows) {
    EXPECT_NE(row["from"], row["to"]);
    EXPECT_EQ(row["lost"], 0);
  }
  const ProgramResult strict = RunCleave("check --max-rto 1ms " + Latest().string());
  EXPECT_EQ(strict.exit_code, 1);
  EXPECT_THAT(strict.output, HasSubstr("rto-exceeded"));
  EXPECT_EQ(RunCleave("check --max-rto 2m " + Latest().string()).exit_code, 0);
}

// Redis replicates asynchronously, so an isolated master acknowledges writes that nobody keeps.
// It goes on for a moment after the healing, and those losses belong to the failover too.
TEST_F(FailoverEndToEnd, RedisLosesWritesAndTheFailoverAccountsForAll) {
  const ProgramResult run = Run(
      "redis-sentinel --nodes 3 --failovers 1 --nemesis partition --down-after 2000 --max-rpo 0");
  ASSERT_EQ(run.exit_code, 1) << run.output;
  EXPECT_THAT(run.output, HasSubstr("rpo-exceeded"));
  const Json results = ReadJson(Latest() / "results.json");
  const Judgement judgement = JudgementFromJson(results);
  int64_t lost = 0;
  for (const Json& row : ListAt(FailoverData(judgement), "rows")) {
    EXPECT_NE(row["cause"], "no failover") << run.output;
    lost += row["lost"].get<int64_t>();
  }
  EXPECT_GT(lost, 0);
  EXPECT_EQ(results["checkers"][0]["data"]["lost"], lost) << run.output;
}

TEST_F(FailoverEndToEnd, AReplayWaitsForItsOwnFailovers) {
  const ProgramResult run = Run("raft --nodes 3 --failovers 1 --nemesis kill --max-rto 1ms");
  ASSERT_EQ(run.exit_code, 1) << run.output;
  const std::filesystem::path again = folder_.path() / "again";
  const ProgramResult replay =
      RunCleave("replay " + Latest().string() + " --runs 1 --output " + again.string());
  EXPECT_THAT(replay.output, HasSubstr("failed 1 of 1"));
  EXPECT_EQ(ReadJson(again / "runs/1/test.json")["options"]["failovers"], 1);
}

TEST_F(FailoverEndToEnd, AFaultThatEndsBeforeTheElectionMakesTheRunVacuous) {
  const ProgramResult run = Run("raft --nodes 3 --failovers 1 --failover-timeout 1ms");
  EXPECT_EQ(run.exit_code, 2);
  EXPECT_THAT(run.output, HasSubstr("0 of 1 failover came about"));
}

TEST_F(FailoverEndToEnd, AWaitInVainForANewLeaderIsInTheVerdictTheReportAndJUnit) {
  const ProgramResult run = Run("raft --nodes 3 --time-limit 2s" + Schedule(R"({"faults": [
      {"at": 0.5, "f": "start-delay", "value": {"shape": "one", "ms": 1}},
      {"after": {"ms": 200}, "f": "stop-delay"},
      {"after": {"leader": "new"}, "f": "start-delay"}]})"));
  EXPECT_EQ(run.exit_code, 2) << run.output;
  EXPECT_THAT(run.output, HasSubstr("schedule: vacuous"));
  for (const char* file : {"results.json", "report.html", "junit.xml"}) {
    EXPECT_THAT(RunShell("cat " + (Latest() / file).string()).output,
                HasSubstr("start-delay waited in vain"));
  }
}

TEST(FailoverOptions, ThoseThatCannotWorkAreRefused) {
  for (const auto& [words, said] : {std::pair("--failovers 1 --nodes 1", "two nodes"),
                                    {"--failovers 1 --rounds 2", "leave out --rounds"},
                                    {"--failovers 1 --nemesis clock", "fault for --failovers"},
                                    {"--max-rpo many", "a number of writes"},
                                    {"--max-rpo 5 --workload register", "needs --workload set"}}) {
    const ProgramResult run = RunCleave(std::string("test raft ") + words);
    EXPECT_EQ(run.exit_code, 254) << words;
    EXPECT_THAT(run.output, HasSubstr(said));
  }
}

}  // namespace
}  // namespace cleave
