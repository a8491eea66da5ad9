// Whole runs against small stores that are broken in one way each: see
// docs/reference/runs.md.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/json.h"
#include "harness/cluster/machine_test.h"
#include "harness/record/data_folder.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

/// Keeps each register in a file of the node. HOOK runs before each answer.
constexpr const char* kFileClient = R"sh(cd "$HOME"
while IFS= read -r line; do
  id=${line#*:} id=${id%%,*} key=${line#*'"key":"'} key=${key%%'"'*}
  value=${line#*'"value":'} value=${value%%,*}
  eval "$HOOK"
  case $line in
    *'"f":"write"'*) echo "$value" >"$key" ;;
    *) value=null; [ ! -e "$key" ] || read -r value <"$key" ;;
  esac
  printf '{"id":%s,"type":"ok","value":%s}\n' "$id" "$value"
done)sh";

class VerdictEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  /// The server does this once, in the main phase, and the client waits for it.
  void ServerDoes(const std::string& what) {
    store_["start"][2] =
        "[ ! -e did ] || exec sleep 999; until [ -e go ]; do sleep .02; done; "
        "echo last words; : >did; " +
        what + "; exec sleep 999";
    store_["environment"]["HOOK"] = "[ $key = k0 ] || until [ -e did ]; do : >go; sleep .02; done";
  }
  std::string Command(const std::string& options) const {
    folder_.Write("client.sh", kFileClient);
    return "test " + folder_.Write("mine.json", DumpJson(store_)) +
           " --concurrency 1 --ops-per-key 6 --op-timeout 30s " + options + Store();
  }
  /// Also expects that `cleave check` agrees.
  std::string Run(int exit_code,
                  const std::string& options = "--nemesis none --ops 300 --rate 200") const {
    const ProgramResult result = RunCleave(Command(options));
    EXPECT_EQ(result.exit_code, exit_code) << result.output;
    EXPECT_EQ(RunCleave("check " + Latest()).exit_code, exit_code);
    return result.output;
  }
  std::string Schedule(const std::string& faults) const {
    return " --schedule " + folder_.Write("faults.json", R"({"faults": [)" + faults + "]}");
  }
  /// Replaces n2, and cuts its power as soon as it follows the leader again.
  void ExpectToRejoin(const std::string& target, const std::string& follows,
                      const char* file) const {
    if (!WhyNoFuse().empty()) GTEST_SKIP() << WhyNoFuse();
    const std::string faults = Schedule(R"(
        {"after": {"ok": 20}, "f": "start-replace", "value": {"nodes": ["n2"]}},
        {"after": {"ms": 0}, "f": "stop-replace"},
        {"after": {"log": ")" + follows +
                                        R"("}, "f": "start-power-loss",
         "value": {"nodes": ["n2"], "unsynced": "lost"}},
        {"after": {"ms": 500}, "f": "stop-power-loss"})");
    const ProgramResult result =
        RunCleave("test " + target + " --workload set --rate 30 --keep-data" + faults + Store());
    if (result.output.contains("is not installed")) GTEST_SKIP() << result.output;
    EXPECT_THAT(result.output, HasSubstr("recovery: valid (every node"));
    EXPECT_GT(std::filesystem::file_size(DataOfRun(Latest()) / "nodes/n2/data" / file), 0u);
  }
  std::string Store() const { return " --quiet --store " + (folder_ / "store").string(); }
  std::string Latest() const { return folder_ / "store/latest/"; }
  std::string File(const char* name) const { return RunShell("cat " + Latest() + name).output; }

  TemporaryDirectory folder_;
  Json store_ = ParseJson(R"({"name": "mine", "offers": {"register": ["read", "write"]}, "nodes": 1,
      "start": ["sh", "-c", "exec sleep 999"], "ready": ["true"], "client": ["sh", "client.sh"]})");
};

TEST_F(VerdictEndToEnd, AStoreThatForgetsOldKeysHasLostThem) {
  store_["environment"]["HOOK"] = "[ $key != k45 ] || rm -f k0 k1 k2";
  EXPECT_THAT(Run(1, "--nemesis none --ops 400 --rate 50 --keep-going"),
              HasSubstr("lost: The store lost key"));
}

TEST_F(VerdictEndToEnd, ACrashIsInvalidAndTheReportShowsTheLog) {
  ServerDoes("kill -SEGV $$");
  EXPECT_THAT(Run(1), HasSubstr("INVALID: crashed"));
  EXPECT_THAT(File("report.html"), HasSubstr("mine crashed."));
  EXPECT_THAT(File("report.html"), HasSubstr(">last words\nBacktrace:\n  #0 "));
  EXPECT_THAT(File("junit.xml"), HasSubstr("n1 died of SIGSEGV"));
}

TEST_F(VerdictEndToEnd, ALaterKillDoesNotHideACrash) {
  ServerDoes("exit 3");
  EXPECT_THAT(Run(1, "--ops 400 --rate 200" + Schedule(R"(
      {"after": {"ok": 300}, "f": "start-kill", "value": {"nodes": ["n1"]}})")),
              HasSubstr("crashed: n1 exited with 3"));
}

TEST_F(VerdictEndToEnd, AnExitByDesignIsValid) {
  ServerDoes("exit 3");
  store_["exits"] = ParseJson(R"([{"code": 3, "log": "last words"}])");
  EXPECT_THAT(Run(0), HasSubstr("n1 by design"));
}

TEST_F(VerdictEndToEnd, AFailureInTheLogIsACrash) {
  ServerDoes(":");
  store_["failures"] = Json::array({"last words"});
  EXPECT_THAT(Run(1), HasSubstr("n1 logged \"last words\""));
}

TEST_F(VerdictEndToEnd, ASigkillFromElsewhereIsUnknown) {
  ServerDoes("kill -KILL $$");
  EXPECT_THAT(Run(2), HasSubstr("crashes: unknown"));
}

TEST_F(VerdictEndToEnd, NeitherAnOomKillNorAStopCommandIsACrash) {
  store_["start"][2] = "mkfifo stop; read -r word <stop; exit 1";
  store_["stop"] = Json::array({"sh", "-c", "echo >{data}/stop"});
  EXPECT_THAT(Run(0, "--ops 400 --rate 200" + Schedule(R"(
      {"after": {"ok": 100}, "f": "start-oom-kill", "value": {"nodes": ["n1"]}})")),
              HasSubstr("explained: n1 under oom-kill)"));
}

TEST_F(VerdictEndToEnd, AnExcusedExitWithAnotherErrorIsQuoted) {
  store_["start"][2] = "python3 -c 'import signal; signal.pause()'; echo 'panic: no log'; exit 2";
  EXPECT_THAT(Run(0, "--ops 400 --rate 200" + Schedule(R"(
      {"after": {"ok": 100}, "f": "start-oom-kill", "value": {"nodes": ["n1"]}})")),
              HasSubstr("names no error of that fault: panic: no log"));
}

TEST_F(VerdictEndToEnd, ADeadStoreWithAnOpenPortDidNotRecover) {
  store_["environment"]["HOOK"] = R"([ $key != k9 ] || : >dead; if [ -e dead ]; then
      echo '{"id":'$id',"type":"fail","error":"abort","text":"no queue"}'; continue; fi)";
  const std::string output = Run(1, "--nemesis none --ops 60 --recovery-time 1s");
  EXPECT_THAT(output, HasSubstr("INVALID: did not recover"));
  EXPECT_THAT(output, HasSubstr("final reads (abort: no queue)"));
}

TEST_F(VerdictEndToEnd, AStoreThatIsReadOnlyAfterARestartDidNotRecover) {
  store_["start"][2] = "[ ! -e k0 ] || : >read-only; exec sleep 999";
  store_["environment"]["HOOK"] = R"(case $line in *'"f":"write"'*) if [ -e read-only ]; then
      echo '{"id":'$id',"type":"fail","error":"abort","text":"no space"}'; continue; fi; esac)";
  const std::string output = Run(1, "--ops 60 --rate 100 --recovery-time 1s" + Schedule(R"(
      {"after": {"ok": 30}, "f": "start-kill", "value": {"nodes": ["n1"]}})"));
  EXPECT_THAT(output, HasSubstr("INVALID: did not recover"));
  EXPECT_THAT(output, HasSubstr("attempts (abort: no space)"));
}

/// After a kill, the server fails at so many starts. It serves while it holds the lock `up`.
Json FailingAtStarts(Json store, int starts) {
  store["start"][2] = "echo >>starts; n=$(wc -l <starts); [ $n = 1 ] || [ $n -gt " +
                      std::to_string(starts + 1) + " ] || exit 7; exec flock up sleep 999";
  store["ready"] = Json::array({"sh", "-c", "! flock -ns {data}/up true"});
  store["environment"]["HOOK"] = R"sh(if flock -ns up true; then
      echo '{"id":'$id',"type":"fail","error":"abort"}'; continue; fi)sh";
  return store;
}

constexpr char kKillAndRestart[] = R"(
    {"after": {"ok": 10}, "f": "start-kill", "value": {"nodes": ["n1"]}},
    {"after": {"ms": 0}, "f": "stop-kill"})";

TEST_F(VerdictEndToEnd, AServerThatCrashesAtEveryStartEndsTheRunAndItsRecovery) {
  store_ = FailingAtStarts(store_, 1'000'000);
  EXPECT_THAT(Run(1, "--time-limit 1h --rate 50 --recovery-time 1h" + Schedule(kKillAndRestart)),
              HasSubstr("INVALID: did not recover: n1 cannot start after the fault kill."));
}

TEST_F(VerdictEndToEnd, AServerThatCrashesAtFourStartsAndThenServesHasRecovered) {
  store_ = FailingAtStarts(store_, 4);
  const std::string output = Run(1, "--time-limit 1h --rate 50" + Schedule(kKillAndRestart));
  EXPECT_THAT(output, HasSubstr("INVALID: crashed"));
  EXPECT_THAT(output, HasSubstr("recovery: valid"));
}

TEST_F(VerdictEndToEnd, ACommandExcusesTheServerThatItKillsButNoAbort) {
  const std::string on = (folder_ / "on").string(), sign = (folder_ / "signal").string();
  store_["start"][2] =
      "until mv " + sign + " signal 2>/dev/null; do sleep .02; done; " + "kill -$(cat signal) $$";
  const auto run = [&](const std::string& signal, int exit_code) {
    folder_.Write("next", signal);
    return Run(exit_code, "--ops 150 --rate 100 --fault-inject 'touch " + on + "; mv " +
                              (folder_ / "next").string() + " " + sign + "' --fault-heal 'rm -f " +
                              on + "' --fault-prove 'test -e " + on + "'" + Schedule(R"(
        {"after": {"ok": 10}, "f": "start-command", "value": {"nodes": ["n1"]}})"));
  };
  EXPECT_THAT(run("KILL", 0), HasSubstr("n1 under command"));
  EXPECT_THAT(run("ABRT", 1), HasSubstr("n1 died of SIGABRT"));
}

TEST_F(VerdictEndToEnd, NoFileHasASecret) {
  ServerDoes(R"(echo $DB_PASSWORD $URL $MINE {token}; echo "$MINE" | tr a-z A-Z; exit 1)");
  store_["settings"]["token"] = Json::array({"hush-1", "hush-2"});
  store_["environment"].update(ParseJson(R"({"DB_PASSWORD": "hush-3", "ODD": "hush-4",
      "URL": "db://me:hush-5@{ip}/", "MINE": {"from": "CLEAVE_TEST_SECRET"}})"));
  store_["client"] = Json::array({"sh", "client.sh", "--password", "hush-6"});
  store_["environment"]["HOOK"].get_ref<std::string&>() += R"(; echo $2 >&2; if [ $id = 3 ]; then
      echo '{"id":3,"type":"fail","error":"abort","text":"'$2'"}'; continue; fi)";
  const std::string command = Command("--nemesis none --ops 300 --rate 200 --set token=hush-2");
  EXPECT_THAT(RunCleave(command).output, HasSubstr("CLEAVE_TEST_SECRET, which is not set"));
  const ProgramResult result =
      RunShell("CLEAVE_TEST_SECRET='hush-{ip}{{x}}' " + std::string(kProgram) + " " + command);
  EXPECT_THAT(result.output, HasSubstr("HUSH-{IP}{{X}}"));
  EXPECT_THAT(result.output, testing::Not(HasSubstr("hush-")));
  EXPECT_THAT(File("history.jsonl"), HasSubstr(R"(["abort","***"])"));
  EXPECT_EQ(RunShell("grep -rl hush- " + Latest()).output, "");
}

TEST_F(VerdictEndToEnd, AWrongExitOrFailureIsRefused) {
  const Json right = store_;
  for (const char* wrong :
       {R"({"exits": [{}]})", R"({"exits": [{"code": 256}]})", R"({"exits": 1})",
        R"({"exits": [{"signal": "SEGV"}]})", R"({"failures": ["a", ""]})",
        R"({"environment": {"A": {"from": 1}}})"}) {
    store_ = right;
    store_.update(ParseJson(wrong));
    const ProgramResult result = RunCleave(Command(""));
    EXPECT_EQ(result.exit_code, 254) << wrong;
    EXPECT_THAT(result.output, HasSubstr("must be")) << wrong;
  }
}

TEST_F(VerdictEndToEnd, AClosedPipeLosesNeitherTheReportNorTheExitCode) {
  const ProgramResult result =
      RunShell("( (" + std::string(kProgram) + " test raft --nodes 1 --nemesis none --ops 100" +
               Store() + "; echo code $? >&2) | true)");
  EXPECT_EQ(result.output, "code 0\n");
  EXPECT_TRUE(std::filesystem::exists(Latest() + "report.html"));
}

TEST_F(VerdictEndToEnd, AReplacedRedisNodeSurvivesAPowerLoss) {
  ExpectToRejoin("redis-sentinel --nodes 3 --appendfsync always --time-limit 6s",
                 "Finished with success", "redis.conf");
}

TEST_F(VerdictEndToEnd, AReplacedStandbySurvivesAPowerLoss) {
  ExpectToRejoin("postgres --topology standby --time-limit 15s", "started streaming WAL",
                 "postgres/PG_VERSION");
}

}  // namespace
}  // namespace cleave
