// Runs whole nights of very light tests, and ends them in every way.
#include <gmock/gmock.h>

#include <csignal>

#include "harness/base/random.h"
#include "harness/cluster/machine_test.h"
#include "harness/commands/suite/night_directory.h"
#include "harness/commands/suite/run_files.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class SuiteCommand : public testing::Test {
 protected:
  /// Runs a script in the test's directory. $c is the program, and $night runs night.json into out.
  std::string Shell(const std::string& script, int exit_code = 0) {
    const std::string file =
        top_.Write("script", "cd \"${0%/*}\"; c=" + std::string(kProgram) + R"sh(
      night="suite night.json --output out"
      await() { until eval "$1" 2>/dev/null; do sleep 0.05; done; }
      children() { grep -las "$PWD/out/[r]unning" /proc/[0-9]*/cmdline | cut -d/ -f3; }
      )sh" + script + "\nexit $?");
    const ProgramResult result = RunShell("timeout -k 30 200 bash " + file);
    EXPECT_EQ(result.exit_code, exit_code) << script << "\n" << result.output;
    return result.output;
  }
  static Json Light(const std::string& name, int seeds, const std::string& more = "--ops 100") {
    return {{"name", name},
            {"seeds", seeds},
            {"args", "raft --nodes 1 --nemesis none --op-timeout 20s " + more}};
  }
  void Write(const std::vector<Json>& rows) {
    top_.Write("night.json", DumpJson({{"tests", rows}}));
  }
  std::string Headline() { return DigestNight(ReadNight(top_ / "out")).headline; }
  TemporaryDirectory top_;
};

class SuiteEndToEnd : public SuiteCommand {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  static constexpr char kCaught[] = "--bug lost-update-cas --rate 0 --key-count 1";
};

TEST_F(SuiteCommand, AllRowsAreCheckedBeforeTheFirstStarts) {
  Write({Light("good", 1), Light("a", 1, "--wrokload set"), Light("b", 1, "--bug stale-raed"),
         Light("c", 1, "--seed 1")});
  const std::string output = Shell(R"("$c" $night)", 254);
  for (const char* text : {"'--workload'?", "'stale-read'?", "test 'c': the suite sets --seed"})
    EXPECT_THAT(output, HasSubstr(text));
  for (const std::string option :
       {"--shard 0/2", "--shard 3/2", "--shard 1/2x", "--only x", "--against x", "--budget x"}) {
    Shell(R"("$c" $night --only good )" + option, 254);
  }
  EXPECT_FALSE(exists(top_ / "out"));
}

TEST_F(SuiteCommand, TheSuiteOfTheRecipesIsAccepted) {
  const auto file =
      std::filesystem::path(__FILE__).parent_path() / "../../../docs/recipes/nightly.json";
  EXPECT_THAT(Shell(R"("$c" suite --list ')" + file.string() + "'"),
              testing::AllOf(HasSubstr("53 runs"), HasSubstr("search")));
}

TEST_F(SuiteEndToEnd, ASecondNightOfShardsNamesWhatIsNewAndFixed) {
  Write({Light("a", 1, kCaught), Light("b", 1)});
  Shell(R"("$c" $night --jobs 2)", 1);
  Shell(R"sh(set -e; page=$(echo out/runs/a/*/report.html)
    test "$(grep -Eo ' (replay|shrink) [^ <]*out/runs/a/' "$page" | wc -l)" = 3)sh");
  Write({Light("a", 1), Light("b", 1, kCaught)});
  EXPECT_THAT(Shell(R"("$c" $night)", 254), HasSubstr("holds another suite run"));
  const std::string output = Shell(R"(
    for k in 1 2; do GITHUB_RUN_ID=7 "$c" suite night.json --shard $k/2 --output shards/$k; done
    "$c" suite merge shards/* --output all --against out)",
                                   1);
  EXPECT_THAT(output, HasSubstr("new: b ("));
  EXPECT_THAT(output, HasSubstr("not judged: a ("));
  EXPECT_THAT(Shell(R"(rm -r shards; "$c" trend out all ./all)"), HasSubstr("2 nights"));
  Shell(R"(set -ex; cd all/runs; test -d "$(cat b/*/data-folder.txt)/nodes/n1/data"
    test ! -e a/*/data-folder.txt
    test ! -e a/*/history.jsonl; grep -q 'href="history.jsonl.gz"' a/*/report.html
    "$c" check a/*; "$c" report b/*; "$c" compare a/* b/*)");
  Shell(R"("$c" check all/runs/b/*)", 1);
}

TEST_F(SuiteEndToEnd, KilledFiveTimesItHasEachRunOnceAndLeavesNoProcess) {
  Write({Light("a", 8), Light("b", 8)});
  Random random(1);
  // A night that has finished would begin anew.
  const std::string unless_finished =
      R"sh([ "$(grep -sc '}$' out/runs.jsonl)" != 16 ] || exit 0; )sh";
  for (int i = 0; i < 5; ++i) {
    Shell(unless_finished + R"("$c" $night -j 2 & sleep )" + std::to_string(1.5 * random.Unit()) +
          R"sh(
      kill -9 $!; wait; await '[ -z "$(children)" ]'
      find . -name results.json -exec cat {} + | grep p999 >>finished; true)sh");
  }
  Shell(unless_finished + R"("$c" $night -j 4)");
  EXPECT_EQ(Headline(), "16 runs passed.");
  EXPECT_EQ(Shell("wc -l <out/runs.jsonl; find out -name test.json | wc -l; children"), "16\n16\n");
  // A run that was repeated would have other latencies.
  EXPECT_EQ(Shell("grep -vxFf <(cat out/runs/*/*/results.json) finished", 1), "");
}

TEST_F(SuiteEndToEnd, OnATerminalTheProgressLineIsErasedAndNotEscaped) {
  Write({Light("a", 1)});
  const std::string output = Shell(R"(script -qec "'$c' $night" /dev/null </dev/null)");
  EXPECT_THAT(output, HasSubstr("\r\033[K0 of 1 done"));
  EXPECT_THAT(output, testing::Not(HasSubstr("\\u001b")));
}

TEST_F(SuiteEndToEnd, ARunThatEndedJustBeforeTheKillIsNotRepeated) {
  Write({Light("a", 1)});
  Shell(R"(set -ex; "$c" $night; cp out/runs/a/*/test.json .
    truncate -s 20 out/runs.jsonl; rm out/runs/a/*/{report.html,junit.xml}
    "$c" $night; cmp test.json out/runs/a/*/test.json; test -e out/runs/a/*/report.html)");
  EXPECT_EQ(Headline(), "1 run passed.");
}

TEST_F(SuiteEndToEnd, ARunWithUnreadableResultsIsAnErrorAndKeepsItsFiles) {
  Write({Light("a", 1)});
  const std::string output = Shell(R"("$c" $night; cp out/runs/a/*/test.json .
    truncate -s 20 out/runs.jsonl out/runs/a/*/results.json; "$c" $night)",
                                   255);
  EXPECT_THAT(output, HasSubstr("results.json cannot be read"));
  Shell(R"(cmp test.json out/runs/a/*/test.json && "$c" check out/runs/a/*)");
}

TEST_F(SuiteEndToEnd, AKilledControllerIsACrashButAKilledServerIsNot) {
  top_.Write("store.json", R"({"name": "store", "offers": {"register": ["read", "write"]},
    "nodes": 1, "start": ["sh", "-c", "echo killed by signal 9; exit 1"], "ready": ["false"],
    "client": ["cat"]})");
  Write({Light("crashes", 1, "--rate 5"), {{"name", "fails"}, {"args", "store.json"}}});
  Shell(R"sh("$c" $night & await '[ -e out/running/*/latest/test.json ]'
    pid=$(pgrep -P $!); for level in first controller; do pid=$(pgrep -oP $pid); done
    kill -9 $pid; wait $!)sh",
        255);
  const Night night = ReadNight(top_ / "out");
  EXPECT_EQ(night.runs.at(0).first.error, "crash");
  EXPECT_EQ(night.runs.at(1).first.error, "environment");
}

TEST_F(SuiteEndToEnd, AnInterruptedRunIsNoResultAndEndsWithTheSuite) {
  Write({Light("a", 1), Light("long", 1, "--rate 5 --time-limit 1h")});
  for (const int signal : {SIGINT, SIGKILL}) {
    Shell(R"sh("$c" $night & await '[ -s out/runs.jsonl ] && [ -e out/running/*/latest/test.json ]'
      kill -)sh" +
              std::to_string(signal) + R"sh( $!; await '[ -z "$(children)" ]'; wait $!)sh",
          128 + signal);
    EXPECT_EQ(Headline(), "Incomplete: 1 run passed, 1 did not finish.");
  }
  EXPECT_THAT(Shell(R"("$c" $night --budget 10m)", 2), HasSubstr("1 did not fit into the budget"));
}

TEST_F(SuiteEndToEnd, ACrashAndAHangCostOneRunEach) {
  Json hangs = Light("hangs", 1, "--rate 5");
  hangs["timeout"] = "1s";
  Write({Light("crashes", 1, "--rate 5"), hangs, Light("a", 1)});
  Shell(R"sh("$c" $night & await '[ -e out/running/*/latest/test.json ]'
    kill -9 $(children); wait $!)sh",
        255);
  const Night night = ReadNight(top_ / "out");
  ASSERT_EQ(night.runs.size(), 3U);
  EXPECT_EQ(night.runs[0].first.error, "crash");
  EXPECT_EQ(night.runs[1].first.error, "timeout");
  EXPECT_EQ(night.runs[2].status, RunStatus::kPassed);
}

TEST_F(SuiteEndToEnd, AFullDiskStopsTheNightUntilThereIsRoom) {
  Write({Light("a", 4)});
  const std::string output =
      Shell(R"(export c night; export -f await; mkdir out; unshare -rm bash -c '
    mount -t tmpfs -o size=128m none out
    "$c" $night & await "[ -s out/runs.jsonl ]"
    kill -STOP $!; head -c 128M /dev/zero >out/ballast; kill -CONT $!; wait $!; echo "first: $?"
    rm out/ballast; "$c" $night')");
  for (const char* text : {"The suite stopped", "first: 255", "VALID: 4 runs passed."})
    EXPECT_THAT(output, HasSubstr(text));
}

TEST_F(SuiteEndToEnd, DidNotRecoverIsRepeatedAloneAndBothRunsAreShown) {
  // The store answers one read, and never serves again.
  top_.Write("store.json", R"({"name": "store", "offers": {"register": ["read", "write"]},
    "nodes": 1, "start": ["sleep", "1000"], "ready": ["test", "!", "-e", "{data}/stuck"],
    "client": ["sh", "client.sh", "{data}/stuck"]})");
  top_.Write("client.sh", R"(while read -r line; do
    case $line in *'"read"'*) type=ok ;; *) type=fail ;; esac
    if [ -e "$1" ]; then type=fail; elif [ $type = ok ]; then touch "$1"; fi
    printf '%s,"type":"%s","value":null}\n' "${line%%,*}" $type
  done)");
  Write({ParseJson(R"({"name": "a", "seeds": [1],
    "args": "store.json --nemesis none --ops 20 --concurrency 1 --recovery-time 1s"})")});
  EXPECT_THAT(Shell(R"("$c" $night -j 2)", 1), HasSubstr("Repeated alone, the run did not pass"));
  EXPECT_EQ(Headline(), "1 run failed.");
  for (const char* report : {"runs/a/1/report.html", "runs/a/1-alone/report.html"}) {
    EXPECT_THAT(ReadFileEnd(top_ / "out/index.html"), HasSubstr(report));
    EXPECT_TRUE(exists(top_ / "out" / report));
  }
}

TEST_F(SuiteEndToEnd, SecretsOfARowReachNoFileOfTheSuite) {
  top_.Write("store.json", R"({"name": "store", "offers": {"register": ["read", "write"]},
    "nodes": 1, "settings": {"password": ["open sesame", "q~z"]}, "ready": ["false"],
    "start": ["sh", "-c", "echo refused 'password={password}' | grep -v q.z"],
    "client": ["cat"]})");
  Write({ParseJson(R"({"name": "a", "args": "store.json --nemesis none",
    "matrix": {"set": ["password=open sesame", "password=q~z"]}})")});
  Shell(R"("$c" $night -j 2 >printed 2>&1)", 255);
  EXPECT_THAT(ReadFileEnd(top_ / "out/index.html"), HasSubstr("refused password=***"));
  EXPECT_EQ(ReadNight(top_ / "out").runs.size(), 2U);
  EXPECT_EQ(Shell("find out >names; "
                  "grep -rlE 'sesame|q[~_]z' names printed out",
                  1),
            "");
}

}  // namespace
}  // namespace cleave
