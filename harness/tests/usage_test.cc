// Bad usage exits with 254 and suggests the right word; every command has help.
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

void ExpectRefused(const std::string& arguments, const std::string& words) {
  const ProgramResult result = RunCleave(arguments);
  EXPECT_EQ(result.exit_code, 254) << arguments << "\n" << result.output;
  EXPECT_NE(result.output.find(words), std::string::npos) << arguments << "\n" << result.output;
}

TEST(Usage, AnUnknownCommandIsRefusedWithTheNearestWord) {
  ExpectRefused("tset raft", "unknown command 'tset': did you mean 'test'?");
  ExpectRefused("gallery rnu all", "unknown command 'rnu': did you mean 'run'?");
}

TEST(Usage, AMissingArgumentIsExplained) {
  ExpectRefused("test", "target is missing: the store to test: see `cleave list targets`");
  ExpectRefused("list", "what is missing: targets, workloads, matrix");
}

TEST(Usage, WithoutArgumentsTheProgramShowsWhatItCanDoAndDoesNotPass) {
  ExpectRefused("", "Test a target: run a workload under faults");
}

TEST(Usage, AnUnknownOptionIsRefusedWithTheNearestWord) {
  ExpectRefused("test raft --nemsis kill", "unknown option '--nemsis': did you mean '--nemesis'?");
  ExpectRefused("test raft --nemsis kill", "?\n  see: cleave test --help");
}

TEST(Usage, AnUnknownTargetWorkloadFaultShapeOrBugIsRefusedWithTheList) {
  ExpectRefused("test rfat", "unknown target 'rfat': did you mean 'raft'?");
  ExpectRefused("test raft --workload registre", "did you mean 'register'?");
  ExpectRefused("test raft --nemesis partitoin", "did you mean 'partition'?");
  ExpectRefused("test raft --nemesis partition:halfs", "did you mean 'halves'?");
  ExpectRefused("test raft --bug stale-raed", "did you mean 'stale-read'?");
}

TEST(Usage, AnUpgradeNeedsOptionsThatSingleNodesMayHave) {
  ExpectRefused("test etcd --nemesis upgrade", "needs --upgrade \"OPTIONS\"");
  ExpectRefused("test etcd --nemesis upgrade --upgrade '--lease 3'",
                "cannot change --lease of single nodes, only --bin");
  ExpectRefused("test etcd --upgrade '--bin /usr/bin'", "--upgrade needs --nemesis upgrade");
  ExpectRefused("test mariadb --nemesis upgrade", "impossible with mariadb");
}

TEST(Usage, AliasesOfModelsAreSuggestedToo) {
  ExpectRefused("check --model cas-registre /dev/null", "did you mean 'cas-register'?");
}

TEST(Usage, VerifySuggestsTheNearestFormatAsCheckDoes) {
  ExpectRefused("check --format jsnol /dev/null", "did you mean 'jsonl'?");
  ExpectRefused("verify --format jsnol /dev/null /dev/null", "did you mean 'jsonl'?");
}

TEST(Usage, AnUnknownConsistencyModelOrAnomalyIsRefusedWithTheNearestWord) {
  ExpectRefused("check --consistency-models PL-3,snapshot-isolatoin /dev/null",
                "unknown consistency model 'snapshot-isolatoin': did you mean "
                "'snapshot-isolation'?");
  ExpectRefused("check --anomalies G-singel /dev/null", "did you mean 'G-single'?");
}

TEST(Usage, APromiseThatTheWorkloadCannotJudgeIsRefusedWithWhatFits) {
  ExpectRefused("test postgres --workload bank --consistency read-committed",
                "workload bank cannot judge the consistency model read-committed, only ");
  ExpectRefused("test postgres --workload bank --consistency read-committed",
                "; workloads that can judge it: register, set, append, wr");
  ExpectRefused("test etcd --workload lock --consistency sequential", "only linearizable");
  ExpectRefused("test etcd --consistency sequentiel", "did you mean 'sequential'?");
}

TEST(Usage, ImpossibleCombinationsAreRefused) {
  ExpectRefused("test etcd --bug stale-read", "real store");
  ExpectRefused("test raft --serializable", "target raft has no --serializable");
  ExpectRefused("test raft --wait 1", "target raft has no --wait");
  ExpectRefused("test postgres --isolation serialisable", "did you mean 'serializable'?");
  ExpectRefused("test mariadb --isolation serialisable", "did you mean 'serializable'?");
  ExpectRefused("test postgres --nodes 3", "target postgres runs on --nodes 1, not on 3");
  ExpectRefused("test postgres --topology standby --nodes 3",
                "target postgres runs on --nodes 2, not on 3");
  ExpectRefused("test postgres --topology standbi", "did you mean 'standby'?");
}

TEST(Usage, NumbersAndDurationsOutOfRangeAreRefused) {
  ExpectRefused("test raft --nodes 0", "--nodes must be 1 to 50");
  ExpectRefused("test raft --concurrency none", "--concurrency");
  ExpectRefused("test raft --rate inf", "--rate must be 0");
  ExpectRefused("test redis-sentinel --wait 0", "--wait");
  ExpectRefused("test redis-sentinel --wait 1.5", "--wait");
  ExpectRefused("test raft --time-limit soon", "'soon' is not a duration");
  ExpectRefused("test raft --time-limit 0 --ops 0", "the run must end");
  ExpectRefused("test raft --schedule /nonexistent/schedule.json", "/nonexistent/schedule.json");
}

TEST(Usage, EveryCommandHasHelpWithAnExample) {
  for (const char* command : {"demo", "test", "check", "verify", "report", "compare", "list",
                              "doctor", "gallery", "gallery run", "install", "selftest", "bench",
                              "fuzz", "suite", "suite merge", "trend", "replay", "shrink"}) {
    const ProgramResult result = RunCleave(std::string(command) + " --help");
    EXPECT_EQ(result.exit_code, 0) << command;
    EXPECT_NE(result.output.find("Example"), std::string::npos) << result.output;
  }
}

TEST(Usage, TheProgramSaysItsVersion) {
  const ProgramResult result = RunCleave("--version");
  EXPECT_EQ(result.exit_code, 0);
  EXPECT_THAT(result.output, testing::StartsWith("cleave 0.2.0"));
  const std::string root = std::filesystem::path(__FILE__).parent_path() / "../..";
  const ProgramResult commit =
      RunShell("cd \"" + root + "\" && test -e .git && git rev-parse HEAD");
  // The commit may be newer than the build, so only the form is known.
  if (commit.exit_code != 0) return;
  EXPECT_THAT(result.output, testing::ContainsRegex("\\+[0-9]{12}\\.[0-9a-f]{7}"));
}

TEST(Usage, ListsShowTheRegistries) {
  EXPECT_NE(RunCleave("list targets").output.find("raft"), std::string::npos);
  EXPECT_THAT(RunCleave("list workloads").output,
              testing::ContainsRegex("needs register: read, write, and calls cas"));
  EXPECT_NE(RunCleave("list faults").output.find("partition"), std::string::npos);
  const std::string checkers = RunCleave("list checkers").output;
  EXPECT_NE(checkers.find("linearizable"), std::string::npos);
  EXPECT_NE(checkers.find("also called register, cas-register"), std::string::npos) << checkers;
  const std::string matrix = RunCleave("list matrix").output;
  EXPECT_THAT(matrix, testing::ContainsRegex("^ +register\n +│ set\n +│ │ append\n"));
  EXPECT_THAT(matrix, testing::ContainsRegex("\nraft +✓ ✓ ✓ "));
  EXPECT_THAT(matrix, testing::ContainsRegex("\nexample-store +✓ · · "));
  ExpectRefused("list target", "did you mean 'targets'?");
}

}  // namespace
}  // namespace cleave
