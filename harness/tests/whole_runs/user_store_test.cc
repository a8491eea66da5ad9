// Whole runs of stores and migrations that a JSON file describes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/cluster/machine_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/plan/plan.h"
#include "harness/record/test_record.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::AllOf;
using testing::HasSubstr;

std::filesystem::path SourceRoot() {
  return std::filesystem::path(__FILE__).parent_path().parent_path().parent_path().parent_path();
}

std::string FileText(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  EXPECT_TRUE(in) << path;
  return {std::istreambuf_iterator<char>(in), {}};
}

class UserStoreEndToEnd : public testing::Test {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  ProgramResult Run(const std::string& arguments) const {
    return RunShell("cd \"" + SourceRoot().string() + "\" && timeout 120 " + kProgram + " " +
                    arguments + " --quiet --store " + directory_.path().string() + "/store");
  }
  /// Writes a store whose servers do nothing and whose clients are a shell script.
  std::string StoreWithClient(const std::string& script) const {
    directory_.Write("client.sh", script);
    return directory_.Write("mine.json", R"({
      "name": "mine", "offers": {"register": ["read", "write", "cas"]}, "nodes": 1,
      "start": ["sleep", "1000"], "ready": ["true"], "client": ["sh", "client.sh"]})");
  }
  TemporaryDirectory directory_;
};

TEST_F(UserStoreEndToEnd, AMigrationWithoutItsProgramDoesNotCrash) {
  const std::string file = directory_.Write(
      "move.json", R"({"name": "move", "source": "mariadb", "destination": "mariadb",
                       "run": ["./no-such-script"]})");
  const ProgramResult result = Run("test " + file);
  EXPECT_EQ(result.exit_code, 255);
  EXPECT_THAT(result.output, HasSubstr("no-such-script"));
}

TEST_F(UserStoreEndToEnd, AMigrationThatIsKilledAgainAndAgainEndsWithTheSameData) {
  // The first attempt of each step does its work, but does not end before it is killed.
  directory_.Write("step.sh", R"sh(
      [ "$ATTEMPT" = 1 ] || exec "$@"
      "$@" &
      while sleep 0.1; do echo "waits for the kill"; done)sh");
  const std::filesystem::path shipped = SourceRoot() / "targets/migration/mariadb-dump";
  Json migration = ParseJson(FileText(shipped / "mariadb-dump.json"));
  migration["name"] = "killed";
  migration["prepare"][0] = (shipped / "move.sh").string();
  const std::vector<std::string> steps = {"snapshot", "load", "catch-up", "cutover"};
  for (const std::string& step : steps) {
    Json& command = migration[step];
    command[0] = migration["prepare"][0];
    command.insert(command.begin(), {"sh", (directory_ / "step.sh").string()});
  }
  const std::string kills = directory_.Write("kills.json", R"({"repeat": true, "faults": [
      {"after": {"log": "waits for the kill"}, "f": "start-kill",
       "value": {"nodes": ["procedure"]}},
      {"after": {"ms": 0}, "f": "stop-kill"}]})");
  const ProgramResult result = Run("test " + directory_.Write("killed.json", DumpJson(migration)) +
                                   " --schedule " + kills + " --rate 200 --time-limit 1h");
  if (result.output.find("cleave install") != std::string::npos) GTEST_SKIP() << result.output;
  ASSERT_EQ(result.exit_code, 0) << result.output;
  const std::string history = FileText(directory_ / "store/latest/history.jsonl");
  for (const std::string& step : steps)
    EXPECT_THAT(history, HasSubstr(R"("step":")" + step + R"(","attempt":2)"));
}

TEST_F(UserStoreEndToEnd, TheRunKeepsTheDescriptionAndTheCommandThatRepeatsIt) {
  const std::string file = StoreWithClient(
      "while IFS= read -r line; do id=${line#*:} id=${id%%,*}\n"
      "printf '{\"id\":%s,\"type\":\"ok\",\"value\":null}\\n' \"$id\"; done");
  Run("test " + file + " --nemesis none --time-limit 1s");
  const std::string latest = directory_.path().string() + "/store/mine-register/latest/";
  EXPECT_THAT(FileText(latest + "test.json"),
              AllOf(HasSubstr("\"name\": \"mine\""), HasSubstr("\"start\""),
                    HasSubstr(std::filesystem::canonical(file).string())));
}

TEST_F(UserStoreEndToEnd, AClientThatAnswersNonsenseExits255AndIsQuoted) {
  const std::string file =
      StoreWithClient("while read -r line; do echo Traceback; echo why >&2; done");
  const ProgramResult result = Run("test --target " + file + " --nemesis none --time-limit 20s");
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_THAT(result.output, HasSubstr("never answered as its protocol says: n1: not JSON: Trace"));
  EXPECT_THAT(FileText(directory_.path().string() + "/store/latest/nodes/n1/client.log"),
              HasSubstr("why"));
}

TEST_F(UserStoreEndToEnd, AClientThatNeverAnswersIsNamedLongBeforeTheRunsEnd) {
  const std::string file = StoreWithClient("echo connected >&2; while read -r line; do :; done");
  const ProgramResult result = Run("test " + file + " --nemesis none --time-limit 100s");
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_THAT(result.output, AllOf(HasSubstr("the client answered none of "),
                                   HasSubstr("its command: /usr/bin/sh client.sh\n"),
                                   HasSubstr("nodes/n1/client.log:\n  connected\n")));
}

TEST_F(UserStoreEndToEnd, AClientThatDiesAtItsStartIsQuoted) {
  const std::string file = StoreWithClient("echo 'No module named store' >&2; exit 1");
  const ProgramResult result = Run("test " + file + " --nemesis none --time-limit 100s");
  EXPECT_EQ(result.exit_code, 255) << result.output;
  EXPECT_THAT(result.output, HasSubstr("the client never answered: n1: it exited with 1\n"));
  EXPECT_THAT(result.output, HasSubstr("client.log:\n  No module named store\n"));
}

TEST_F(UserStoreEndToEnd, AViolationIsNotHiddenByAnEnvironmentThatFailsLater) {
  // Reads what nobody wrote, and then talks nonsense.
  const std::string file = StoreWithClient(R"sh(
      for value in 7777 7777 7777 7777; do
        read -r line; id=${line#*:} id=${id%%,*}
        printf '{"id":%s,"type":"ok","value":%s}\n' "$id" "$value"
      done
      read -r line; echo nonsense)sh");
  const ProgramResult result =
      Run("test " + file + " --nemesis none --time-limit 100s --keep-going");
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_THAT(result.output, AllOf(HasSubstr("INVALID"), HasSubstr("environment: unknown (")));
}

TEST_F(UserStoreEndToEnd, AStoreWithoutCasRunsTheWorkloadRegister) {
  // One file per key is a register without any compare-and-set.
  directory_.Write("client.sh", R"sh(
      while IFS= read -r line; do
        id=${line#*:} id=${id%%,*} key=${line#*'"key":"'} key=${key%%'"'*}
        value=${line#*'"value":'} value=${value%%,*}
        case $line in
          *'"f":"write"'*) echo "$value" >"$key.$$" && mv "$key.$$" "$key" ;;
          *) value=$(cat "$key" 2>/dev/null || echo null) ;;
        esac
        printf '{"id":%s,"type":"ok","value":%s}\n' "$id" "$value"
      done)sh");
  const std::string file = directory_.Write("mine.json", R"({
      "name": "mine", "offers": {"register": ["write", "read"]}, "nodes": 1,
      "start": ["sleep", "1000"], "ready": ["true"], "client": ["sh", "client.sh"]})");
  const ProgramResult result = Run("test " + file + " --nemesis none --time-limit 2s");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  const auto test = TestRecordFromJson(
      ParseJson(FileText(directory_.path().string() + "/store/latest/test.json")));
  EXPECT_THAT(test->functions, testing::ElementsAre("read", "write"));
  EXPECT_THAT(Run("test " + file + " --workload set").output, HasSubstr("cannot run workload set"));
}

TEST_F(UserStoreEndToEnd, InstallRunsTheCheckAndPrintsTheHint) {
  const std::string store = R"("name": "mine", "offers": {"register": ["read"]}, "roles":
      {"monitor": 1, "member": "rest"}, "start": ["sleep", "{monitor}"], "ready": ["true"],
      "client": ["cat"], "hint": "make mine", "check": )";
  const auto install = [&](const std::string& check) {
    return RunCleave("install " + directory_.Write("mine.json", "{" + store + check + "}"));
  };
  const ProgramResult old = install(R"(["sh", "-c", "echo too old; exit 4"])");
  EXPECT_EQ(old.exit_code, 255);
  EXPECT_THAT(old.output, HasSubstr("\"check\" exited with 4: too old\n  make mine\n"));
  const ProgramResult missing = install(R"(["./mine", "--version"])");
  EXPECT_EQ(missing.exit_code, 255);
  EXPECT_THAT(missing.output,
              AllOf(HasSubstr("there is no program"), HasSubstr("\n  make mine\n")));
  EXPECT_EQ(install(R"(["true"])").exit_code, 0);
}

TEST_F(UserStoreEndToEnd, ALateAnswerIsATimeoutAndNeverTheAnswerToTheNextRequest) {
  const std::string file = StoreWithClient(R"sh(
      while IFS= read -r line; do
        id=${line#*:} id=${id%%,*} value=null
        printf x >>count
        [ "$(wc -c <count)" -gt 10 ] || { sleep 0.4; value='"late"'; }
        printf '{"id":%s,"type":"ok","value":%s}\n' "$id" "$value"
      done)sh");
  Run("test " + file + " --nemesis none --time-limit 4s --op-timeout 200ms --concurrency 2");
  const std::string history = FileText(directory_.path().string() + "/store/latest/history.jsonl");
  EXPECT_THAT(history, AllOf(HasSubstr("\"timeout\""), HasSubstr("\"ok\"")));
  EXPECT_THAT(history, testing::Not(HasSubstr("late")));
}

TEST_F(UserStoreEndToEnd, SigtermEndsARunWhoseStoreNeverRecovers) {
  directory_.Write("stuck.json", R"({
    "name": "stuck", "offers": {"register": ["read", "write"]}, "nodes": 1,
    "start": ["sleep", "1000"], "ready": ["test", "!", "-e", "asked"],
    "client": ["sh", "-c", "read line; touch asked; sleep 1000"]})");
  const ProgramResult result = RunShell(
      "cd " + directory_.path().string() + "; " + kProgram +
      " test stuck.json --share . --nemesis none --concurrency 1 --recovery-time 1h 2>&1 & "
      "until [ -e asked ]; do sleep 0.1; done; kill $!; wait $!");
  EXPECT_EQ(result.exit_code, 143) << result.output;
  EXPECT_THAT(result.output, HasSubstr("report: "));
  EXPECT_THAT(FileText(directory_ / "store/latest/harness.log"), HasSubstr("waits no longer"));
}

TEST_F(UserStoreEndToEnd, AWrongFileIsRefusedBeforeAnythingStarts) {
  const std::string file = directory_.Write("mine.json", R"({"name": "mine", "sart": ["x"]})");
  const ProgramResult result = Run("test " + file);
  EXPECT_EQ(result.exit_code, 254) << result.output;
  EXPECT_THAT(result.output, HasSubstr("unknown key 'sart': did you mean 'start'?"));
  EXPECT_FALSE(std::filesystem::exists(directory_.path() / "store"));
  EXPECT_EQ(Run("test nothing.json").exit_code, 254);
}

TEST_F(UserStoreEndToEnd, AScheduleIsFoundBesideTheFileFromEveryDirectory) {
  const std::string file = StoreWithClient("true");
  const std::string schedule = directory_.Write("faults.json", R"({"faults": []})");
  EXPECT_EQ(PlanOfRow({file, "--schedule", "faults.json"}).options.schedule,
            std::filesystem::canonical(schedule));
  const ProgramResult result = Run("test " + file + " --schedule fautls.json");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_THAT(result.output, HasSubstr("no schedule fautls.json here or in " +
                                       std::filesystem::canonical(directory_.path()).string()));
}

TEST_F(UserStoreEndToEnd, AnInstalledProgramFindsItsTargetsAndABrokenOneDoesNotAffectTheOthers) {
  const std::string prefix = directory_.path().string() + "/prefix";
  const std::string build = std::filesystem::path(CLEAVE_PROGRAM).parent_path().string();
  const ProgramResult installed = RunShell("cmake --install \"" + build + "\" --prefix " + prefix);
  ASSERT_EQ(installed.exit_code, 0) << installed.output;
  directory_.Write("prefix/share/cleave/targets/broken/broken.json",
                   R"({"name": "broken", "client": ["true"]})");
  const auto run = [&](const std::string& arguments) {
    return RunShell("cd / && timeout 60 " + prefix + "/bin/cleave " + arguments);
  };
  const ProgramResult broken = run("test broken");
  EXPECT_EQ(broken.exit_code, 254);
  EXPECT_THAT(broken.output, HasSubstr("broken.json: \"offers\" is missing"));
  EXPECT_THAT(run("list targets").output,
              AllOf(testing::ContainsRegex("\"offers\"\\s+is\\s+missing"),
                    HasSubstr("--set quorum=1|2")));
  const ProgramResult other =
      run("test example-store --nemesis none --time-limit 1s --quiet --store " +
          directory_.path().string() + "/store");
  EXPECT_EQ(other.exit_code, 0) << other.output;
  EXPECT_THAT(FileText(directory_.path().string() + "/store/latest/test.json"),
              HasSubstr("\"example-store\""));
}

TEST_F(UserStoreEndToEnd, OvsdbIsValidWithoutFaults) {
  const ProgramResult result = Run("test ovsdb --nemesis none --time-limit 1s");
  if (result.output.find("there is no program") != std::string::npos) {
    GTEST_SKIP() << result.output;
  }
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

TEST_F(UserStoreEndToEnd, ZookeeperIsJudgedByWhatItPromises) {
  const ProgramResult installed =
      RunShell(std::string("CLEAVE_NO_INSTALL=1 ") + kProgram + " install zookeeper");
  if (installed.exit_code != 0) GTEST_SKIP() << installed.output;
  const ProgramResult result = Run("test zookeeper --nemesis none --time-limit 2s");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(result.output, HasSubstr("VALID (promised: sequential)\n  sequential-consistency: "));
}

TEST_F(UserStoreEndToEnd, AnUnknownPromiseInTheFileIsRefused) {
  const std::string file = directory_.Write("mine.json", R"({
      "name": "mine", "offers": {"register": ["read", "write", "cas"]}, "promises": "sequentiel",
      "start": ["true"], "ready": ["true"], "client": ["true"]})");
  const ProgramResult result = Run("test " + file);
  EXPECT_EQ(result.exit_code, 254) << result.output;
  EXPECT_THAT(result.output, AllOf(HasSubstr("mine"), HasSubstr("did you mean 'sequential'?")));
}

TEST_F(UserStoreEndToEnd, IsNamedWhereTargetsAreListed) {
  EXPECT_THAT(RunCleave("list targets").output, HasSubstr("FILE.json"));
  EXPECT_THAT(RunCleave("test --help").output, HasSubstr("--set NAME=VALUE"));
}

TEST_F(UserStoreEndToEnd, AnUnknownSettingOrValueIsRefusedWithTheNearestWord) {
  const std::string store = "test example-store ";
  EXPECT_THAT(Run(store + "--set qorum=2").output, HasSubstr("did you mean 'quorum'?"));
  EXPECT_THAT(Run(store + "--set quorum=7").output,
              HasSubstr("unknown value of setting quorum '7'"));
  EXPECT_THAT(Run(store + "--workload set").output, HasSubstr("cannot run workload set"));
}

TEST_F(UserStoreEndToEnd, AServerThatGoesIntoTheBackgroundIsAMistakeAndNoCrash) {
  // The probe succeeds at once, so the first parent ends during the main phase.
  for (const std::string start :
       {"sleep 100 & until [ -e ../client.log ]; do sleep 0.1; done", "sleep 100 &"}) {
    const std::string file = directory_.Write("daemon.json", R"({
      "name": "daemon", "offers": {"register": ["read", "write"]}, "nodes": 1, "ready": ["true"],
      "client": ["sh", "-c", "cat >/dev/null"], "start": ["sh", "-c", ")" +
                                                                 start + R"("]})");
    const ProgramResult result = Run("test " + file + " --nemesis none --time-limit 100s");
    EXPECT_EQ(result.exit_code, 255) << result.output;
    EXPECT_THAT(result.output, HasSubstr("Start the server in the foreground"));
    EXPECT_THAT(result.output, testing::Not(HasSubstr("VACUOUS")));
  }
}

}  // namespace
}  // namespace cleave
