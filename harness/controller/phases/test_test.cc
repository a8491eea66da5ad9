// Runs whole tests on a cluster in memory: the order of the phases, and every way out.
#include "harness/run/test.h"

#include <gmock/gmock.h>
#include <signal.h>
#include <sys/resource.h>
#include <unistd.h>

#include <fstream>
#include <map>

#include "harness/controller/phases/final/last_phase.h"
#include "harness/controller/phases/whole_run_test.h"
#include "harness/history/reader.h"
#include "harness/history/run_course.h"
#include "harness/run/nodes/nodes.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

TEST_F(TestTest, GoesThroughAllPhasesInOrder) {
  TestOutcome outcome = Run();
  EXPECT_EQ(outcome.error, "");
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
  EXPECT_EQ(Count("write", "ok"), 20);
  EXPECT_EQ(Count("read", "ok"), 3);
  EXPECT_EQ(outcome.counts.ok, 23);
  EXPECT_EQ(nemesis_.began, 1);
  ExpectAllStopped();
}

TEST_F(TestTest, TheRecordedFaultsCountFromTheMomentThatTheHistoryGives) {
  target_.traits.users_client = true;  // It gets a warm-up.
  Run();
  EXPECT_EQ(nemesis_.began, 2);
  const RunPhases phases = ReadHistory(directory_.history()).course().phases;
  EXPECT_EQ(nemesis_.began_at, phases.schedule_start());
}

TEST_F(TestTest, AFaultAfterTheTimeLimitDoesNotEndTheRunWhileAllClientsWait) {
  setup_.options.ops = 0;
  setup_.options.time_limit = 300 * kMillisecond;
  setup_.nemesis_generator = gen::Delay(kSecond, gen::Repeat(MakeOp("start-kill")));
  Run();
  std::map<std::string, int64_t> began;
  for (const Json& e : Lines()) {
    if (e["f"] == "phase") began[e["value"]["phase"]] = e["time"];
  }
  EXPECT_GE(began["heal"] - began["main"], setup_.options.time_limit);
}

TEST_F(TestTest, WritesTheTargetsVersionIntoTestJson) {
  Run();
  EXPECT_EQ(Record().target_version, "1.2.3");
  EXPECT_THAT(Record().nodes, ElementsAre("n1", "n2", "n3"));
  EXPECT_EQ(Record().functions, setup_.workload.functions);
}

TEST_F(TestTest, WritesHowTheTargetDescribesItselfIntoTestJson) {
  target_.description = {{"name", "mine"}, {"start", {"./mine"}}};
  Run();
  EXPECT_EQ(Record().target, "mine");
  EXPECT_EQ(Record().target_description, target_.description);
}

TEST_F(TestTest, ReportsTheTargetsWarnings) {
  target_.warnings = {"a client spoke nonsense"};
  EXPECT_THAT(Run().warnings, ElementsAre("a client spoke nonsense"));
}

TEST_F(TestTest, EveryThreadTalksToItsNode) {
  Run();
  for (const Json& e : Lines()) {
    if (e["process"].is_number()) {
      EXPECT_EQ(e["node"], "n" + std::to_string(e["process"].get<int>() + 1));
    }
  }
}

TEST_F(TestTest, ACompletionNamesTheNodeThatAnswered) {
  target_.answers_from = "n2";
  Run();
  for (const Json& e : Lines()) {
    if (e["type"] == "ok") {
      EXPECT_EQ(e["node"], "n2");
    }
  }
}

TEST_F(TestTest, NoThreadTalksToANodeWhoseRoleHasNoClients) {
  setup_.roles = {{"monitor", 1, false}, {"data", 2, true}, {"data", 2, true}};
  Run();
  std::set<std::string> nodes;
  for (const Json& e : Lines()) {
    if (e["process"].is_number()) nodes.insert(e["node"]);
  }
  EXPECT_THAT(nodes, ElementsAre("n2", "n3"));
  const std::map<std::string, std::vector<std::string>> roles = {{"monitor", {"n1"}},
                                                                 {"data", {"n2", "n3"}}};
  EXPECT_EQ(Record().roles, roles);
}

TEST_F(TestTest, HealsWhatIsActiveAndRecordsIt) {
  Run();
  EXPECT_EQ(Count("start-kill", "info"), 1);
  EXPECT_EQ(Count("stop-kill", "invoke"), 1);
  EXPECT_EQ(Count("stop-kill", "info"), 1);
  EXPECT_TRUE(nemesis_.HealOps().empty());
}

TEST_F(TestTest, AnEndlessNemesisDoesNotOutlastTheClients) {
  setup_.nemesis_generator = gen::Delay(kMillisecond, gen::Repeat(MakeOp("start-kill")));
  EXPECT_EQ(Run().error, "");
  EXPECT_EQ(Count("write", "ok"), 20);
}

TEST_F(TestTest, TheTimeLimitEndsAnEndlessWorkload) {
  setup_.options.ops = 0;
  setup_.options.time_limit = 20 * kMillisecond;
  EXPECT_EQ(Run().error, "");
  EXPECT_GT(Count("write", "ok"), 0);
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
}

TEST_F(TestTest, ANodeThatExitsAtOnceIsNamedWithItsExitAndItsLog) {
  target_.exits = "n2";
  TestOutcome outcome = Run();
  EXPECT_THAT(outcome.error, testing::AllOf(HasSubstr("n2 exited with 3"), HasSubstr("stdout.log"),
                                            HasSubstr("\n  exits")));
  EXPECT_THAT(Phases(), ElementsAre("setup", "heal", "done"));
  ExpectAllStopped();
}

TEST_F(TestTest, ANodeThatNeverBecomesReadyIsNamed) {
  target_.never_ready = "n3";
  setup_.setup_time = 30 * kMillisecond;
  EXPECT_THAT(Run().error, HasSubstr("node n3 runs but does not become ready"));
  ExpectAllStopped();
}

TEST_F(TestTest, ATargetThatIsNotInstalledEndsTheTestWithItsMessage) {
  target_.prepare_error = "etcd is missing: cleave install etcd";
  EXPECT_EQ(Run().error, "etcd is missing: cleave install etcd");
  EXPECT_THAT(Phases(), ElementsAre("setup", "heal", "done"));
}

TEST_F(TestTest, TheLogOfItsClientsDoesNotExplainADeadServer) {
  std::string described;
  nemesis_.on_start = [&] {
    cluster_.node(1).Crash();
    const auto log = cluster_.node(1).log_directory() / "client.log";
    std::ofstream(log) << "connection refused\n";
    last_write_time(log, last_write_time(log) + std::chrono::hours(1));
    described = DescribeNode(cluster_.node(1));
  };
  Run();
  EXPECT_THAT(described, HasSubstr("\n  server"));
}

TEST_F(TestTest, NodesThatDoNotRunAreStartedAgainForRecovery) {
  nemesis_.on_start = [this] { cluster_.node(1).Crash(); };
  TestOutcome outcome = Run();
  EXPECT_THAT(outcome.warnings, ElementsAre(testing::EndsWith("started again: n2 exited with 1")));
  EXPECT_EQ(cluster_.node(1).starts, 2);
  EXPECT_EQ(cluster_.node(0).starts, 1);
}

TEST_F(TestTest, ANodeThatDoesNotServeAgainIsRecordedWithTheEndOfItsLog) {
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  setup_.options.recovery_time = 30 * kMillisecond;
  setup_.workload.final_generator = nullptr;
  TestOutcome outcome = Run();
  EXPECT_EQ(outcome.error, "");
  EXPECT_THAT(outcome.warnings, ElementsAre(HasSubstr("did not recover: n1")));
  const Recovery recovery = Record().recovery;
  EXPECT_GE(recovery.waited, 30 * kMillisecond);
  EXPECT_THAT(recovery.excuses, ElementsAre());
  ASSERT_EQ(recovery.missing.size(), 1u);
  EXPECT_THAT(recovery.missing.at("n1"),
              testing::AllOf(HasSubstr("n1 runs but does not become"), HasSubstr("\n  server")));
}

TEST_F(TestTest, ANodeWhoseProbeFailsForGoodIsInDoubtAlthoughItsClientsGetAnswers) {
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  setup_.options.recovery_time = 30 * kMillisecond;
  Run();
  EXPECT_EQ(Count("read", "ok"), 3);
  EXPECT_THAT(Record().recovery.missing, ElementsAre(testing::Key("n1")));
  EXPECT_THAT(Record().recovery.excuses, ElementsAre(HasSubstr("perhaps from another node")));
}

TEST_F(TestTest, AServerThatEndsDuringRecoveryIsStartedAgain) {
  nemesis_.on_start = [this] {
    cluster_.node(1).Crash();
    target_.exits = "n2";
    target_.failing_starts = 1;
  };
  setup_.options.recovery_time = 3'600 * kSecond;
  EXPECT_THAT(Run().warnings, ElementsAre(HasSubstr("is started again: n2 exited with 1")));
  EXPECT_EQ(cluster_.node(1).starts, 3);
  EXPECT_TRUE(Record().recovery.missing.empty());
}

TEST_F(TestTest, AServerThatEndedDoesNotServeWhateverItsProbeSays) {
  target_.always_ready = true;
  nemesis_.on_start = [this] {
    cluster_.node(1).Crash();
    target_.exits = "n2";
  };
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 30 * kMillisecond;
  Run();
  EXPECT_THAT(Record().recovery.missing.at("n2"), HasSubstr("n2 exited with 3"));
}

TEST_F(TestTest, NodesWithoutClientsMustServeAgainToo) {
  setup_.roles = {{"monitor", 1, false}, {"data", 2, true}, {"data", 2, true}};
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 30 * kMillisecond;
  EXPECT_THAT(Run().warnings, ElementsAre(HasSubstr("did not recover: n1")));
  EXPECT_THAT(Record().recovery.missing, ElementsAre(testing::Key("n1")));
}

TEST_F(TestTest, ANodeThatMayStayDownIsOnlyAWarning) {
  target_.must_recover = false;
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 30 * kMillisecond;
  EXPECT_THAT(Run().warnings, ElementsAre(HasSubstr("did not recover: n1")));
  EXPECT_THAT(Record().recovery.missing, ElementsAre());
}

TEST_F(TestTest, AStoreWhoseNodesMayStayDownIsInDoubtIfNoNodeServes) {
  target_.must_recover = false;
  nemesis_.on_start = [this] { target_.hangs = true; };
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 30 * kMillisecond;
  Run();
  EXPECT_EQ(Record().recovery.missing.size(), 3u);
  EXPECT_THAT(Record().recovery.excuses, ElementsAre("it may need an operator"));
}

TEST_F(TestTest, AFaultThatIsNotHealedExcusesTheStore) {
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  nemesis_.stops_that_fail = 100;
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 30 * kMillisecond;
  Run();
  EXPECT_EQ(Record().recovery.missing.size(), 1u);
  EXPECT_THAT(Record().recovery.excuses, ElementsAre("kill was not healed"));
}

TEST_F(TestTest, ARecoveryTimeOfZeroIsNoTimeAndNoJudgement) {
  nemesis_.on_start = [this] { target_.never_ready = "n1"; };
  setup_.workload.final_generator = nullptr;
  setup_.options.recovery_time = 0;
  EXPECT_THAT(Run().warnings, ElementsAre(HasSubstr("did not recover: n1")));
  EXPECT_EQ(Record().recovery.waited, -1);
  std::map<std::string, int64_t> began;  // phases
  for (const Json& e : Lines()) {
    if (e["f"] == "phase") began[e["value"]["phase"]] = e["time"];
  }
  EXPECT_LT(began.at("done") - began.at("recovery"), 10 * kSecond);
}

TEST_F(TestTest, CtrlCEndsTheMainPhaseAndStillHealsAndReads) {
  setup_.options.ops = 0;
  nemesis_.on_start = [] { kill(getpid(), SIGINT); };
  TestOutcome outcome = Run();
  EXPECT_TRUE(outcome.interrupted);
  EXPECT_EQ(outcome.error, "");
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
  EXPECT_TRUE(nemesis_.HealOps().empty());
  ExpectAllStopped();
}

TEST_F(TestTest, ASecondCtrlCOnlyHealsAndStops) {
  setup_.options.ops = 0;
  nemesis_.on_start = [this] {
    target_.never_ready = "n1";
    kill(getpid(), SIGINT);
  };
  setup_.options.recovery_time = 3'600 * kSecond;
  asio::io_context io;
  TestOutcome outcome;
  asio::co_spawn(io, RunTest(setup_),
                 [&](std::exception_ptr, TestOutcome result) { outcome = std::move(result); });
  bool again = false;
  while (!io.stopped()) {
    io.run_for(std::chrono::milliseconds(50));
    if (!again && Phases().size() > 0 && Phases().back() == "recovery") {
      again = true;
      kill(getpid(), SIGTERM);
    }
  }
  EXPECT_TRUE(outcome.interrupted);
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "done"));
  EXPECT_THAT(outcome.warnings, testing::Not(testing::Contains(HasSubstr("did not recover"))));
  EXPECT_EQ(outcome.recovery.waited, -1);
  EXPECT_EQ(cluster_.node(0).kills, 1);
  ExpectAllStopped();
}

TEST_F(TestTest, ASignalWhileHealingLeavesNoFaultBehind) {
  setup_.options.ops = 500;
  setup_.nemesis_generator =
      gen::Sequence({gen::Once(MakeOp("start-kill")), gen::Once(MakeOp("start-pause"))});
  nemesis_.on_stop = [sent = false]() mutable {
    if (!std::exchange(sent, true)) kill(getpid(), SIGINT);
  };
  TestOutcome outcome = Run();
  EXPECT_TRUE(outcome.interrupted);
  EXPECT_EQ(Count("stop-kill", "info"), 1);
  EXPECT_EQ(Count("stop-pause", "info"), 1);
  EXPECT_THAT(outcome.warnings, ElementsAre());
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
}

TEST_F(TestTest, TestJsonSaysWhatEndedTheRunEarlySoThatItIsNeverJudgedValid) {
  nemesis_.on_start = [] { kill(getpid(), SIGINT); };
  Run();
  EXPECT_TRUE(Record().interrupted);
  EXPECT_EQ(Record().error, "");
}

TEST_F(TestTest, UntilItsEndARunCountsAsInterrupted) {
  std::optional<TestRecord> meanwhile;
  nemesis_.on_start = [&] { meanwhile = Record(); };
  Run();
  EXPECT_TRUE(meanwhile->interrupted);
  EXPECT_FALSE(Record().interrupted);
}

TEST_F(TestTest, TestJsonNamesTheErrorOfTheEnvironment) {
  target_.prepare_error = "etcd is missing";
  Run();
  EXPECT_EQ(Record().error, "etcd is missing");
}

TEST_F(TestTest, AFirstSignalDoesNotCutTheFinalReads) {
  setup_.workload.final_generator = gen::EachThread(gen::Limit(5, gen::Repeat(MakeOp("read"))));
  target_.on_read = [sent = false]() mutable {
    if (!std::exchange(sent, true)) kill(getpid(), SIGINT);
  };
  EXPECT_TRUE(Run().interrupted);
  EXPECT_EQ(Count("read", "ok"), 15);
}

TEST_F(TestTest, ASecondSignalEndsTheFinalReads) {
  setup_.workload.final_generator = gen::Repeat(MakeOp("read"));
  setup_.workload.final_time = 3'600 * kSecond;
  target_.on_read = [] { kill(getpid(), SIGINT); };
  EXPECT_TRUE(Run().interrupted);
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
}

TEST_F(TestTest, ASecondSignalEndsWhatAPartRunsDuringTheRecovery) {
  struct EndlessPart : RunPart {
    asio::awaitable<void> BeforeFinalReads(const LastPhase& last) override {
      const GeneratorPtr reads = gen::Clients(gen::Repeat(MakeOp("read")));
      co_await last.runner.Run(reads);
    }
  };
  setup_.parts.push_back(std::make_shared<EndlessPart>());
  target_.on_read = [] { kill(getpid(), SIGINT); };
  EXPECT_TRUE(Run().interrupted);
  EXPECT_GT(Count("read", "ok"), 0);
  ExpectAllStopped();
}

TEST_F(TestTest, AClosedTerminalEndsTheMainPhaseAndStillHealsAndReads) {
  setup_.options.ops = 0;
  auto before = signal(SIGHUP, SIG_DFL);
  nemesis_.on_start = nemesis_.on_stop = [] { kill(getpid(), SIGHUP); };
  TestOutcome outcome = Run();
  signal(SIGHUP, before);
  EXPECT_TRUE(outcome.interrupted);
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "recovery", "final", "done"));
  EXPECT_TRUE(nemesis_.HealOps().empty());
}

TEST_F(TestTest, UnderNohupAClosedTerminalIsIgnored) {
  auto before = signal(SIGHUP, SIG_IGN);
  nemesis_.on_start = [] { kill(getpid(), SIGHUP); };
  TestOutcome outcome = Run();
  signal(SIGHUP, before);
  EXPECT_FALSE(outcome.interrupted);
  EXPECT_EQ(Count("write", "ok"), 20);
}

TEST_F(TestTest, AHealThatFailsOnceIsTriedAgain) {
  nemesis_.stops_that_fail = 1;
  EXPECT_THAT(Run().warnings, ElementsAre());
  EXPECT_EQ(Count("stop-kill", "info"), 2);
}

TEST_F(TestTest, AFaultThatDoesNotHealIsAWarning) {
  nemesis_.stops_that_fail = 100;
  EXPECT_THAT(Run().warnings, ElementsAre("not healed: kill"));
  EXPECT_EQ(Count("stop-kill", "info"), 2);
  EXPECT_THAT(HarnessLog(), HasSubstr("not healed: kill\n"));
}

// Simulates a full disk: files end at 1 MiB, which is what the journal reserves at first.
class FilesEndAtOneMebibyte {
 public:
  FilesEndAtOneMebibyte() : before_(signal(SIGXFSZ, SIG_IGN)) {
    getrlimit(RLIMIT_FSIZE, &limit_);
    rlimit small = limit_;
    small.rlim_cur = 1 << 20;
    setrlimit(RLIMIT_FSIZE, &small);
  }
  ~FilesEndAtOneMebibyte() {
    setrlimit(RLIMIT_FSIZE, &limit_);
    signal(SIGXFSZ, before_);
  }

 private:
  sighandler_t before_;
  rlimit limit_;
};

TEST_F(TestTest, AFullDiskIsTheErrorAndStillHealsUnrecorded) {
  setup_.options.ops = 0;
  // Most of the file in long lines, and its end in lines shorter than those of a heal.
  setup_.workload.generator = gen::Fn(1, [](int64_t n, Random&) {
    Op op = MakeOp("w");
    if (n < 120) op.value = std::string(4'000, 'x');
    return op;
  });
  TestOutcome outcome;
  {
    FilesEndAtOneMebibyte full;
    outcome = Run();
  }
  EXPECT_THAT(outcome.error, HasSubstr("cannot extend the history"));
  EXPECT_TRUE(nemesis_.HealOps().empty());
  EXPECT_EQ(Count("stop-kill", "invoke"), 0);
  EXPECT_THAT(HarnessLog(), HasSubstr("unrecorded: stop-kill"));
  ExpectAllStopped();
}

TEST_F(TestTest, AfterAnExceptionOfAGeneratorItStillHealsAndStops) {
  setup_.workload.generator = gen::Fn(1, [](int64_t n, Random&) -> Op {
    if (n == 10) throw std::runtime_error("a generator's mistake");
    return MakeOp("write");
  });
  EXPECT_EQ(Run().error, "a generator's mistake");
  EXPECT_THAT(Phases(), ElementsAre("setup", "main", "heal", "done"));
  ExpectAllStopped();
}

TEST_F(TestTest, AHistoryThatCannotBeCreatedIsTheError) {
  std::filesystem::create_directory(directory_.history());
  EXPECT_THAT(Run().error, HasSubstr("history.jsonl"));
}

TEST_F(TestTest, TheLogTellsThePhases) {
  Run();
  EXPECT_THAT(HarnessLog(), HasSubstr("phase recovery\n"));
}

}  // namespace
}  // namespace cleave
