// Actions as a user meets them: in a description, on the command line, and on the shipped stores.
#include <gmock/gmock.h>

#include "harness/base/words.h"
#include "harness/cluster/machine_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/explore/trial.h"
#include "harness/commands/suite/run_files.h"
#include "harness/plan/plan_actions.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

/// A store that is one file, which its only client reads and appends to.
constexpr char kFileStoreClient[] = R"(
import sys
from cleave_client import serve

class Client:
    def add(self, _, value):
        with open(sys.argv[1], "a") as file:
            print(value, file=file)

    def read(self, _, __):
        with open(sys.argv[1], "a+") as file:
            file.seek(0)
            return [int(line) for line in file]

serve(Client)
)";

class PlannedActions : public testing::Test {
 protected:
  std::string Store(const std::string& actions) const {
    folder_.Write("client.py", kFileStoreClient);
    return folder_.Write("mine.json", R"({"name": "mine", "offers": {"set": ["add", "read"]},
      "nodes": 1, "start": ["sleep", "1000"], "ready": ["true"],
      "client": ["python3", "client.py", "{dir}/set", "{prefix}"], "actions": )" +
                                          actions + "}");
  }
  std::string WithSchedule(const std::string& faults) const {
    return " --schedule " + folder_.Write("faults.json", "{\"faults\": [" + faults + "]}");
  }
  /// The faults of the run, or else why it is refused.
  static std::string Planned(const std::string& words) {
    try {
      return Join(PlanOfRequest(ParseTestLine(words)).options.nemesis, ",");
    } catch (const UsageError& error) {
      return error.what();
    }
  }
  /// The actions that a search chooses in 60 runs.
  static std::set<std::string> Explored(const std::string& words) {
    ExploreSetup setup;
    setup.request = ParseTestLine(words + " --avoid backup");
    setup.plan = PlanOfRequest;
    setup.parse = [](const std::vector<std::string>& some) { return ParseTestWords(some); };
    const SearchSpace space(setup);
    ChoiceCounts counts;
    Random random(1);
    std::set<std::string> actions;
    for (int i = 0; i < 60; ++i) {
      const ChosenTrial trial = ChooseTrial(space, {}, counts, 100, random);
      CountTrial({trial.options.Words(), trial.chosen}, &counts);
      for (const std::string& word : trial.options.options().nemesis) {
        if (std::ranges::contains(space.base().target->actions, word, &StoreAction::name)) {
          actions.insert(word);
        }
      }
    }
    return actions;
  }

  TemporaryDirectory folder_;
};

TEST_F(PlannedActions, TheWordActionsStandsForThoseThatArePossible) {
  EXPECT_EQ(Planned("etcd --nemesis kill,actions"),
            "kill,compact,defragment,backup,move-leader,remove-member");
  EXPECT_EQ(Planned("etcd --nodes 1 --workload log --nemesis actions,backup:leader"),
            "backup:leader,defragment");
  EXPECT_EQ(Planned("etcd"), "partition,kill,pause");
}

TEST_F(PlannedActions, ImpossibleOnesAreRefused) {
  const std::string running = "etcd --connect 127.0.0.1:1 --nemesis ";
  EXPECT_EQ(Planned(running + "defragment"), "defragment");
  const std::pair<std::string, std::string> cases[] = {
      {"etcd --nemesis compcat", "compact"},
      {"raft --nemesis actions", "raft has no admin operations"},
      {"postgres --nemesis compact", "postgres has no admin operation compact"},
      {"etcd --nodes 2 --nemesis remove-member", "needs 3 nodes"},
      {"etcd --workload log --nemesis compact", "would break the workload log"},
      {"etcd --nemesis compact:all", "unknown selector"},
      {running + "actions", "name each admin operation"},
      {running + "backup", "running already"}};
  for (const auto& [words, why] : cases) EXPECT_THAT(Planned(words), testing::HasSubstr(why));
}

TEST_F(PlannedActions, MistakesInASchedulesActionsAreNamed) {
  const std::pair<std::string, std::string> cases[] = {
      {R"({"after":{"action":"compact"},"f":"start-kill"})", "no step before it starts"},
      {R"({"after":{"action":"compact","ok":1},"f":"start-kill"})", "only \"ms\""},
      {R"({"at":1,"f":"start-compact#2"})", "cannot overlap itself"},
      {R"({"at":1,"f":"start-compact","value":{"every-ms":0}})", "from 1"},
      {R"({"at":1,"f":"start-remove-member","value":{"every-ms":9}})", "does not fit"}};
  for (const auto& [step, why] : cases) {
    EXPECT_THAT(Planned("etcd" + WithSchedule(step)), testing::HasSubstr(why));
  }
}

TEST_F(PlannedActions, MistakesInADescriptionsActionsAreNamed) {
  const std::pair<std::string, std::string> cases[] = {
      {R"({"Tidy": ["true"]})", "small letters"},
      {R"({"kill": ["true"]})", "cannot be called \"kill\""},
      {R"({"tidy": "true"})", "commands by their names"},
      {R"({"tidy": ["true", "{pi}"]})", "actions.tidy.do"},
      {R"({"tidy": {"undo": ["true"]}})", "\"do\""},
      {R"({"tidy": {"do": ["true"], "on": "monitor"}})", "monitor"},
      {R"({"tidy": {"do": ["true"], "on": "leader"}})", "needs the field \"leader\""},
      {R"({"tidy": {"do": ["true"], "then": "replace"}})", "needs the field \"replace\""},
      {R"({"tidy": {"do": ["true"], "not_with": "log"}})", "not in \"offers\""},
      {R"({"tidy": {"do": ["true"], "timeout": 5}})", "a time"}};
  for (const auto& [actions, why] : cases) {
    EXPECT_THAT(Planned(Store(actions)), testing::HasSubstr(why));
  }
}

TEST_F(PlannedActions, ASearchChoosesThemButNotForARunningStore) {
  EXPECT_THAT(
      Explored("etcd --workload set"),
      testing::ElementsAre("compact", "defragment", "membership", "move-leader", "remove-member"));
  EXPECT_THAT(Explored("etcd --connect 127.0.0.1:1"), testing::IsEmpty());
}

TEST_F(PlannedActions, TheOwnerOfARunningStoreIsToldWhatTheyDo) {
  const std::string store = Store(R"({"drain": {"do": ["./lb", "off"], "undo": ["./lb", "on"]}})");
  const Plan plan = PlanOfRequest(ParseTestLine(store + " --connect 127.0.0.1:1 --nemesis drain"));
  EXPECT_THAT(AnnounceActions(plan), testing::ElementsAre(testing::HasSubstr("runs ./lb off"),
                                                          testing::HasSubstr("undo drain")));
}

class ActionsEndToEnd : public PlannedActions {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  }
  ProgramResult Test(const std::string& arguments) const {
    return RunCleave("test " + arguments + " --concurrency 1 --rate 50 --ops 80 --op-timeout 60s" +
                     " --quiet --store " + (folder_ / "store").string());
  }
  std::string Latest(const std::string& file) const {
    return ReadFileEnd(folder_ / "store/latest" / file);
  }
};

TEST_F(ActionsEndToEnd, OneIsRecordedWithItsOutputAndUndoneAtTheEnd) {
  const std::string store = Store(R"({"drain": {"do": ["echo", "drained {node}"],
                                                "undo": ["echo", "undone {node}"]}})");
  const ProgramResult result =
      Test(store + WithSchedule(R"({"after":{"ok":3},"f":"start-drain"})"));
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(Latest("history.jsonl"), testing::HasSubstr("undone n1"));
  EXPECT_THAT(Latest("report.html"), testing::HasSubstr("&quot;: &quot;drained n1"));
}

TEST_F(ActionsEndToEnd, OneThatNeverSucceedsMakesTheRunVacuous) {
  const std::string store = Store(R"({"tidy": ["sh", "-c", "echo no such table; exit 3"]})");
  const ProgramResult result = Test(store + WithSchedule(R"({"after":{"ok":3},"f":"start-tidy"})"));
  EXPECT_THAT(result.output, testing::ContainsRegex("VACUOUS|vacuous"));
  EXPECT_THAT(Latest("results.json"),
              testing::HasSubstr("tidy: never succeeded (exited with 3: no such table)"));
}

TEST_F(ActionsEndToEnd, OneThatLosesDataIsFoundAndReplayed) {
  const std::string store = Store(R"({"tidy": ["rm", "{dir}/set"]})");
  const ProgramResult result = Test(store + WithSchedule(R"({"after":{"ok":20},"f":"start-tidy"},
                                                            {"after":{"ms":1},"f":"stop-tidy"})"));
  ASSERT_EQ(result.exit_code, 1) << result.output;
  std::filesystem::remove(folder_ / "set");
  const ProgramResult again =
      RunCleave("replay --runs 1 --output " + (folder_ / "replay").string() + " " +
                (folder_ / "store/latest").string());
  EXPECT_EQ(again.exit_code, 1) << again.output;
}

class ShippedActionsEndToEnd : public ActionsEndToEnd,
                               public testing::WithParamInterface<const char*> {};

INSTANTIATE_TEST_SUITE_P(Nightly, ShippedActionsEndToEnd,
                         testing::Values("etcd --nodes 3", "redis-sentinel --nodes 3 --wait 2",
                                         "postgres", "mariadb", "galera --workload set", "mongodb",
                                         "nats", "ovsdb", "pg-auto-failover --nodes 3",
                                         "rabbitmq --nodes 3", "zookeeper"));

TEST_P(ShippedActionsEndToEnd, EachSucceedsAndTheStoreKeepsItsPromise) {
  const ProgramResult result =
      RunShell(std::string("timeout 400 ") + kProgram + " test " + GetParam() +
               " --nemesis actions --rate 50 --time-limit 90s --quiet --store " +
               (folder_ / "store").string());
  if (result.output.contains("cleave install")) GTEST_SKIP() << result.output;
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

}  // namespace
}  // namespace cleave
