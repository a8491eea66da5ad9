// Runs `cleave replay` and `cleave shrink` as a user would.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/commands/suite/run_files.h"
#include "harness/record/run_directory.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class ShrinkEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
    const auto released = std::filesystem::path(__FILE__).parent_path() / "../released";
    Shell("for f in '" + released.string() + "'/*; do tar xzf \"$f\"; done");
  }
  ProgramResult Shell(const std::string& line) {
    return RunShell("cd '" + folder_.path().string() + "' && { " + line + "; }");
  }
  std::string Run(int code, const std::string& arguments) {
    const ProgramResult result = Shell(kProgram + (" " + arguments) + " </dev/null");
    EXPECT_EQ(result.exit_code, code) << arguments << "\n" << result.output;
    return result.output;
  }
  Json Result() { return ReadJson(folder_.path() / "out/shrink.json"); }

  TemporaryDirectory folder_;
};

TEST_F(ShrinkEndToEnd, RunsOfReleasesAreReplayedAndStayAsTheyAre) {
  const std::string sums = "find cab8b02 d49a42c -type f | sort | xargs cksum";
  const std::string before = Shell(sums).output;
  EXPECT_THAT(Run(1, "replay cab8b02/invalid --runs 2"), HasSubstr(" of 2"));
  Run(1, "replay d49a42c/invalid --runs 2");
  EXPECT_THAT(Run(0, "replay d49a42c/invalid --runs 1 -- --bug ''"), HasSubstr("failed 0 of 1"));
  EXPECT_THAT(Run(0, "shrink d49a42c/valid"), HasSubstr("no anomaly to shrink"));
  EXPECT_THAT(Run(1, "shrink d49a42c/invalid --output out"), HasSubstr("run is already small"));
  EXPECT_EQ(Result()["runs"], 0);
  EXPECT_EQ(Result()["after"]["words"], Result()["before"]["words"]);
  EXPECT_THAT(ReadFileEnd(folder_.path() / "out/report.html"), HasSubstr("class=\"anomaly\""));
  EXPECT_EQ(Shell(sums).output, before);
}

TEST_F(ShrinkEndToEnd, MistakesAreRefusedBeforeAnythingIsWritten) {
  EXPECT_THAT(Run(254, "shrink missing"), HasSubstr("not a run directory"));
  for (const auto& [words, message] : std::map<std::string, std::string>{
           {"--output cab8b02/invalid/x", "lies in the run"},
           {"--output d49a42c", "not an empty directory"},
           {"--anomaly G-singel", "did you mean 'G-single'"},
           {"-- --bug lost-updat", "cannot repeat the run: unknown bug"},
           {"-- --target gone.json", "gone.json is gone"}}) {
    EXPECT_THAT(Run(254, "shrink cab8b02/invalid " + words), HasSubstr(message));
  }
  EXPECT_FALSE(std::filesystem::exists(folder_.path() / "store"));
}

TEST_F(ShrinkEndToEnd, TheCommandsOfARunNeedConsentAgainAndOneJob) {
  folder_.Write("faults.json", R"({"faults": [{"at":0.1,"f":"start-command"}]})");
  const std::string mark = (folder_.path() / "struck").string();
  Shell(std::string(kProgram) + " test raft --nodes 1 --rate 50 --time-limit 2s --yes" +
        " --schedule faults.json --fault-inject 'echo >>" + mark +
        "; touch on' --fault-heal 'rm -f on' --fault-prove 'test -e on'");
  EXPECT_THAT(Run(254, "replay store/latest"), HasSubstr("--fault-inject 'echo"));
  EXPECT_EQ(ReadFileEnd(mark), "\n");
  EXPECT_THAT(Shell(std::string(kProgram) + " replay store/latest --yes --runs 1 -j 2").output,
              HasSubstr("one job"));
  EXPECT_EQ(ReadFileEnd(mark), "\n\n");
}

TEST_F(ShrinkEndToEnd, CtrlCLeavesTheCulpritWithAReportAndARowThatFails) {
  folder_.Write("faults.json", R"({"faults": [
    {"at":0.2,"f":"start-pause","value":{"nodes":["follower"]}}, {"at":0.4,"f":"stop-pause"},
    {"at":2,"f":"start-kill","value":{"shape":"all"}}, {"at":2.2,"f":"stop-kill"}]})");
  Run(1,
      "test raft --bug log-not-persisted --workload set --nodes 3 --rate 50 --time-limit 4s "
      "--keep-going --schedule faults.json");
  EXPECT_THAT(Run(2, "shrink store/latest --budget 1ms"), HasSubstr("no time for a whole run"));
  const ProgramResult shrunk = Shell(
      std::string(kProgram) +
      " shrink store/latest --anomaly lost --output out 2>log & "
      "until grep -qs ': 1 fault' log || ! kill -0 $!; do sleep 0.1; done; kill -INT $!; wait $!");
  ASSERT_EQ(shrunk.exit_code, 130) << shrunk.output;
  EXPECT_THAT(shrunk.output, HasSubstr("serves: kill all"));
  EXPECT_EQ(Result()["status"], "interrupted");
  EXPECT_EQ(Result()["after"]["faults"], 1);
  const std::string page = ReadFileEnd(folder_.path() / "out/report.html");
  EXPECT_THAT(page, HasSubstr("<article class=\"anomaly\""));
  EXPECT_THAT(page, HasSubstr("href=\"run/report.html#timeline\""));
  const std::string timeline = ReadFileEnd(folder_.path() / "out/run/timeline.txt");
  for (const char* part : {"healing the kill", "ANOMALY", "started as a node of raft"}) {
    EXPECT_THAT(timeline, HasSubstr(part));
  }
  Run(0, "suite out/suite.json --jobs 3");
}

}  // namespace
}  // namespace cleave
