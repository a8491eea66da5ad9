// Whole runs, as a user starts them. Skipped with a reason where namespaces cannot be made.
#include <gtest/gtest.h>
#include <signal.h>
#include <unistd.h>

#include <chrono>
#include <cstring>
#include <thread>

#include "harness/cluster/machine_test.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

class EndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  std::string Store() const { return " --store " + directory_.path().string() + "/store "; }
  std::string Latest() const { return directory_.path().string() + "/store/latest"; }
  std::string Schedule(const std::string& steps) const {
    return " --schedule " + directory_.Write("faults.json", R"({"faults": [)" + steps + "]}");
  }
  /// Presses Ctrl-C once a client has had an answer. SIGALRM makes `timeout` send its signal.
  ProgramResult Interrupted(const std::string& command) const {
    return RunShell("{ timeout --preserve-status -s INT 120 " + command +
                    " & while kill -0 $! && ! grep -qs '\"ok\"' " + Latest() +
                    "/history.jsonl; do sleep 0.1; done; kill -ALRM $!; wait $!; }");
  }
  TemporaryDirectory directory_;
};

bool Has(const ProgramResult& result, const std::string& words) {
  return result.output.find(words) != std::string::npos;
}

/// Whether a process exists whose command line mentions `text`.
bool AnyProcessWith(const std::string& text) {
  for (const auto& entry : std::filesystem::directory_iterator("/proc")) {
    const std::string name = entry.path().filename();
    if (name.find_first_not_of("0123456789") != std::string::npos) continue;
    if (name == std::to_string(getpid())) continue;
    // A process may end during the read. getline then fails, where an iterator would throw.
    std::string command;
    std::getline(std::ifstream(entry.path() / "cmdline", std::ios::binary), command, '\xff');
    if (command.find(text) != std::string::npos) return true;
  }
  return false;
}

TEST_F(EndToEnd, AHealthyRaftUnderFaultsIsValidAndLeavesItsWholeRunDirectory) {
  const ProgramResult result =
      RunCleave("test raft --time-limit 12s --nemesis-interval 2s --nodes 3 --seed 3" + Store());
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(Has(result, "VALID")) << result.output;
  for (const char* file : {"test.json", "history.jsonl", "schedule.json", "results.json",
                           "report.html", "junit.xml", "harness.log", "nodes/n1", "nodes/n3"}) {
    EXPECT_TRUE(std::filesystem::exists(Latest() + "/" + file)) << file;
  }
  const ProgramResult again = RunCleave("check " + Latest());
  EXPECT_EQ(again.exit_code, 0) << again.output;
  const ProgramResult replay = RunCleave("test raft --time-limit 12s --nodes 3 --schedule " +
                                         Latest() + "/schedule.json" + Store());
  EXPECT_EQ(replay.exit_code, 0) << replay.output;
}

TEST_F(EndToEnd, TheProgressLineShowsFaultsAndTheVerdictSoFar) {
  const ProgramResult result =
      RunShell(std::string("COLUMNS=200 script -qec 'stty cols 200; ") + kProgram +
               " test raft --nodes 3 --time-limit 10s --nemesis pause --nemesis-interval 1s" +
               Store() + "' /dev/null < /dev/null");
  EXPECT_TRUE(Has(result, "op/s  ok ")) << result.output;
  EXPECT_TRUE(Has(result, "pause ")) << result.output;
  EXPECT_TRUE(Has(result, "valid so far")) << result.output;
}

TEST_F(EndToEnd, PostgresAtAWeakLevelRecoversFromKillsAndIsInvalid) {
  const ProgramResult installed =
      RunShell(std::string("CLEAVE_NO_INSTALL=1 ") + kProgram + " install postgres");
  if (installed.exit_code != 0) GTEST_SKIP() << installed.output;
  // One thread sends the statements of all clients, so their transactions interleave at any speed.
  const ProgramResult result = RunCleave(
      "test postgres --workload append --isolation read-committed --key-count 4 --rate 0"
      " --ops 1000 --op-timeout 30s --keep-going" +
      Schedule(R"({"after": {"ok": 300}, "f": "start-kill"},
                  {"after": {"ms": 0}, "f": "stop-kill"})") +
      Store());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(Has(result, "G-single")) << result.output;
  EXPECT_TRUE(std::filesystem::exists(Latest() + "/nodes/n1/postgres.log"));
  const ProgramResult recovered =
      RunShell("grep -c 'automatic recovery in progress' " + Latest() + "/nodes/n1/postgres.log");
  EXPECT_EQ(recovered.exit_code, 0) << recovered.output;
}

TEST_F(EndToEnd, APromotedStandbyLacksWritesThatThePrimaryAcknowledgedDuringAPartition) {
  const ProgramResult installed =
      RunShell(std::string("CLEAVE_NO_INSTALL=1 ") + kProgram + " install postgres");
  if (installed.exit_code != 0) GTEST_SKIP() << installed.output;
  // The partition lasts until a read on the promoted standby misses a write, which ends the run.
  const ProgramResult result = RunCleave(
      "test postgres --topology standby --workload set --rate 50 --op-timeout 10s --time-limit 1h" +
      Schedule(R"({"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "leader"}})") +
      Store());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(Has(result, " lost: the store had acknowledged ")) << result.output;
  const ProgramResult promoted =
      RunShell("grep -c 'n2 is promoted' " + Latest() + "/nodes/n1/operator.log");
  EXPECT_EQ(promoted.exit_code, 0) << promoted.output;
}

TEST_F(EndToEnd, ASeededBugIsCaughtWithItsEvidence) {
  // The violation ends the run.
  const ProgramResult result = RunCleave(
      "test raft --bug lost-update-cas --time-limit 1h --nemesis none --nodes 3" + Store());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(Has(result, "INVALID")) << result.output;
  EXPECT_TRUE(Has(result, "process ")) << result.output;
  EXPECT_TRUE(Has(result, "stopped at a violation: ")) << result.output;
}

TEST_F(EndToEnd, EveryTransactionBugIsReportedAsTheRightAnomaly) {
  // The delay holds each commit back, so the transactions of all clients overlap at any speed.
  const std::string overlapping =
      " --nodes 3 --concurrency 20 --ops 1200 --op-timeout 30s --keep-going" +
      Schedule(R"({"at": 0, "f": "start-delay", "value": {"ms": 20, "jitter-ms": 0}})") + Store();
  for (const auto& [options, anomaly] : std::vector<std::pair<std::string, std::string>>{
           // On one key, many of those transactions read the same version and then append to it.
           {"--bug lost-update --workload append --key-count 1 --max-txn-length 2", "lost-update"},
           {"--bug write-skew --workload append", "G2-item"},
           {"--bug write-skew --workload read-only-anomaly", "form a read-only anomaly"},
           {"--bug fractured-read --workload wr --key-count 3", "read-committed holds"},
           {"--bug dirty-read --workload wr", "G1a"}}) {
    const ProgramResult result = RunCleave(("test raft " + options).append(overlapping));
    EXPECT_EQ(result.exit_code, 1) << options << "\n" << result.output;
    EXPECT_TRUE(Has(result, anomaly)) << options << "\n" << result.output;
  }
}

TEST_F(EndToEnd, RedisKeepsASetWhileNothingBreaks) {
  const ProgramResult result = RunCleave(
      "test redis-sentinel --workload set --nemesis none --nodes 3 --time-limit 5s" + Store());
  if (Has(result, "is not installed")) GTEST_SKIP() << result.output;
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(Has(result, "VALID")) << result.output;
  for (const char* log : {"redis.log", "sentinel.log"}) {
    EXPECT_TRUE(std::filesystem::exists(Latest() + "/nodes/n1/" + log)) << log;
  }
}

TEST_F(EndToEnd, RedisClusterKeepsItsListsThroughEveryAction) {
  if (RunShell("command -v redis-server").exit_code != 0) GTEST_SKIP() << "redis is not installed";
  // The run is vacuous if its clients finish before the last action.
  ProgramResult result = {.exit_code = 2, .output = ""};
  for (int ops = 300; ops < 100'000 && result.exit_code == 2; ops *= 3) {
    result = RunShell(std::string(kProgram) +
                      " test redis-cluster --nodes 4 --workload append --schedule every-action.json"
                      " --rate 50 --concurrency 4 --op-timeout 20s --time-limit 9m"
                      " --small-thresholds --ops " +
                      std::to_string(ops) + Store());
  }
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(Has(result, "slot-migration, failover;")) << result.output;
}

TEST_F(EndToEnd, ARollingUpgradeIsRepeatedFromItsSchedule) {
  // The same etcd in another folder.
  const std::string folder = directory_.path().string() + "/other";
  const ProgramResult link =
      RunShell("mkdir " + folder + " && ln -s \"$(command -v etcd)\" " + folder);
  if (link.exit_code != 0) GTEST_SKIP() << "etcd is not installed: " << link.output;
  const std::string upgrade =
      "test etcd --nodes 3 --time-limit 8s --upgrade '--bin " + folder + "' " + Store();
  const ProgramResult result = RunCleave(upgrade + "--nemesis upgrade:minority");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const ProgramResult again = RunCleave(upgrade + "--schedule " + Latest() + "/schedule.json");
  EXPECT_EQ(again.exit_code, 0) << again.output;
  std::ifstream in(Latest() + "/history.jsonl");
  const std::string history((std::istreambuf_iterator<char>(in)), {});
  EXPECT_NE(history.find("\"now\":\"" + folder + "/etcd\""), std::string::npos);
}

TEST_F(EndToEnd, AMemberOfEtcdThatIsCutOffGivesStaleSerializableReads) {
  // The member stays cut off until it has served a stale read, which ends the run.
  const ProgramResult result = RunCleave(
      "test etcd --nodes 3 --serializable --time-limit 1h" +
      Schedule(R"({"after": {"ok": 20}, "f": "start-partition", "value": {"shape": "one"}})") +
      Store());
  if (Has(result, "is not installed")) GTEST_SKIP() << result.output;
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_TRUE(Has(result, "stopped at a violation: ")) << result.output;
}

class GalleryEndToEnd : public EndToEnd, public testing::WithParamInterface<const char*> {};

// A script orders the statements of this entry, so it needs no luck. The night hunts the others.
INSTANTIATE_TEST_SUITE_P(Quickest, GalleryEndToEnd, testing::Values("postgres-reused-key"));

TEST_P(GalleryEndToEnd, ShowsTheKnownAnomalyAndAValidControl) {
  const ProgramResult result = RunCleave(std::string("gallery run ") + GetParam() + Store());
  if (Has(result, "is not installed")) GTEST_SKIP() << result.output;
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_TRUE(Has(result, std::string("passed: ") + GetParam() + ", seed 1")) << result.output;
  EXPECT_TRUE(Has(result, std::string("passed: ") + GetParam() + "/control")) << result.output;
  const std::string latest = directory_.path().string() + "/store/suites/gallery/latest";
  EXPECT_TRUE(std::filesystem::exists(latest + "/index.html"));
  // The servers' data is removed because the runs went as expected.
  EXPECT_EQ(RunShell("find " + latest + "/ -type d -name data").output, "");
}

TEST_F(EndToEnd, AUserWithoutRootCanTest) {
  if (getuid() != 0) GTEST_SKIP() << "the other tests already run without root";
  ASSERT_EQ(RunShell("chown nobody " + directory_.path().string()).exit_code, 0);
  const TemporaryDirectory copy;
  const ProgramResult result = RunShell(
      "cd " + directory_.path().string() +
      " && runuser -u nobody -- env -u XDG_STATE_HOME timeout 120 " + CopyForOtherUsers(copy) +
      " test raft --nodes 3 --time-limit 5s --nemesis partition"
      " --nemesis-interval 1s");
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(EndToEnd, AfterSigkillOfTheControllerNothingIsLeftAndTheHistoryIsJudged) {
  const pid_t child = fork();
  if (child == 0) {
    if (freopen("/dev/null", "w", stderr) == nullptr ||
        freopen("/dev/null", "w", stdout) == nullptr)
      _exit(1);
    const std::string store = directory_.path().string() + "/store";
    execl(CLEAVE_PROGRAM, CLEAVE_PROGRAM, "test", "raft", "--nodes", "3", "--time-limit", "60s",
          "--nemesis", "none", "--store", store.c_str(), nullptr);
    _exit(127);
  }
  const std::filesystem::path history = std::filesystem::path(Latest()) / "history.jsonl";
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(30);
  const auto served = [&] {
    std::ifstream in(history);
    const std::string text((std::istreambuf_iterator<char>(in)), {});
    size_t count = 0;
    for (size_t at = text.find("\"ok\""); at != std::string::npos; at = text.find("\"ok\"", at + 1))
      ++count;
    return count >= 200;
  };
  while (!served() && std::chrono::steady_clock::now() < deadline) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  ASSERT_TRUE(served());
  ASSERT_EQ(kill(child, SIGKILL), 0);
  int status = 0;
  ASSERT_EQ(waitpid(child, &status, 0), child);
  const std::string mark = directory_.path().string();
  for (int i = 0; i < 300 && AnyProcessWith(mark); ++i) {
    std::this_thread::sleep_for(std::chrono::milliseconds(100));
  }
  EXPECT_FALSE(AnyProcessWith(mark));
  std::ifstream mounts("/proc/self/mounts");
  const std::string mounted((std::istreambuf_iterator<char>(mounts)), {});
  EXPECT_EQ(mounted.find(mark), std::string::npos);
  const ProgramResult check = RunCleave("check " + Latest());
  EXPECT_EQ(check.exit_code, 2) << check.output;
  EXPECT_TRUE(Has(check, "interrupted: the run did not go to its end")) << check.output;
}

TEST_F(EndToEnd, AStoreDirectoryThatCannotBeWrittenExits255AndIsNamed) {
  const std::string file = directory_.Write("file", "not a directory");
  const ProgramResult result = RunCleave("test raft --time-limit 5s --store " + file + "/store");
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_TRUE(Has(result, file)) << result.output;
}

TEST_F(EndToEnd, AMissingTargetBinaryExits255AndIsNamed) {
  const ProgramResult result =
      RunShell(std::string("CLEAVE_NODE=/nonexistent/cleave-node timeout 60 ") + kProgram +
               " test raft --time-limit 5s" + Store());
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_TRUE(Has(result, "/nonexistent/cleave-node")) << result.output;
}

TEST_F(EndToEnd, ATargetThatExitsAtOnceExits255AndItsExitCodeIsNamed) {
  const ProgramResult result = RunShell(std::string("CLEAVE_NODE=/bin/false timeout 60 ") +
                                        kProgram + " test raft --time-limit 5s" + Store());
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_TRUE(Has(result, "exited with 1")) << result.output;
}

TEST_F(EndToEnd, AFailedEnvironmentStillGetsAReportAndIsNeverValid) {
  const ProgramResult result = RunShell(std::string("CLEAVE_NODE=/bin/false timeout 60 ") +
                                        kProgram + " test raft --time-limit 5s" + Store());
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_FALSE(Has(result, "VACUOUS")) << result.output;
  EXPECT_TRUE(Has(result, "report: ")) << result.output;
  EXPECT_TRUE(std::filesystem::exists(Latest() + "/report.html"));
  EXPECT_TRUE(std::filesystem::exists(Latest() + "/junit.xml"));
}

TEST_F(EndToEnd, CtrlCHealsCollectsChecksAndReports) {
  const ProgramResult result =
      Interrupted(std::string(kProgram) +
                  " test raft --nodes 3 --time-limit 100s --nemesis-interval 1s" + Store());
  EXPECT_EQ(result.exit_code, 128 + SIGINT) << result.output;
  EXPECT_TRUE(Has(result, "interrupted: unknown (")) << result.output;
  EXPECT_FALSE(Has(result, "\nVALID")) << result.output;
  EXPECT_TRUE(std::filesystem::exists(Latest() + "/report.html"));
}

TEST_F(EndToEnd, CtrlCAlsoEndsTheShellsLoopOverSeeds) {
  const ProgramResult result =
      Interrupted(std::string("bash -c 'for seed in 1 2; do ") + kProgram +
                  " test raft --nodes 3 --time-limit 100s --nemesis none --seed $seed" + Store() +
                  "; echo after seed $seed; done'");
  EXPECT_EQ(result.exit_code, 128 + SIGINT) << result.output;
  EXPECT_TRUE(Has(result, "report: ")) << result.output;
  EXPECT_FALSE(Has(result, "after seed")) << result.output;
}

TEST_F(EndToEnd, CtrlCEndsTheDemoInItsFirstAct) {
  const ProgramResult result =
      Interrupted(std::string(kProgram) + " demo --time-limit 100s" + Store());
  EXPECT_EQ(result.exit_code, 128 + SIGINT) << result.output;
  EXPECT_TRUE(Has(result, "the demo was interrupted")) << result.output;
  EXPECT_FALSE(Has(result, "2. The same store")) << result.output;
}

TEST_F(EndToEnd, TheDemoTestsTheHealthyStoreAndGoesOnUntilItHasCaughtTheBug) {
  const ProgramResult demo = RunShell(std::string(kProgram) + " demo --time-limit 4s" + Store());
  EXPECT_TRUE(Has(demo, "1. A five-node Raft store")) << demo.output;
  EXPECT_TRUE(Has(demo, "report.html")) << demo.output;
  EXPECT_TRUE(Has(demo, "Both verdicts are right")) << demo.output;
  EXPECT_EQ(demo.exit_code, 0) << demo.output;
}

}  // namespace
}  // namespace cleave
