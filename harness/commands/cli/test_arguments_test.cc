// Parsing the options of a test, and the command line that repeats a run.
#include "harness/commands/cli/test_arguments.h"

#include <gtest/gtest.h>

#include <filesystem>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/plan/plan.h"
#include "harness/record/test_record.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

TestOptions Parse(const std::vector<std::string>& words) {
  return ToTestOptions(ParseTestWords(words));
}

std::string ExampleStore() {
  const auto root = std::filesystem::path(__FILE__).parent_path() / "../../..";
  return root / "targets/example-store/example-store.json";
}

TEST(TestArguments, TheCommandThatRepeatsARunGivesTheSameOptions) {
  for (const std::vector<std::string>& words : std::vector<std::vector<std::string>>{
           {"raft"},
           {"raft", "--nemesis", "none", "--ops", "500", "--bug", "stale-read"},
           {"raft", "--nemesis", "partition:halves,kill", "--rate", "12.5", "--seed", "9"},
           {"raft", "--nemesis-overlap", "none"},
           {"raft", "--calm", "10s"},
           {"raft", "--schedule", "/tmp/s.json", "--nodes", "3", "--key-count", "4"},
           {"raft", "--op-timeout", "500us", "--nemesis-interval", "1.5ms"},  // not whole ms
           {"raft", "--workload", "wr", "--max-txn-length", "8", "--key-skew", "0"},
           {"postgres", "--isolation", "read-committed"},
           {"postgres", "--consistency", "read-committed"},
           {"postgres", "--bin", "/usr/bin"},
           {"mariadb", "--isolation", "repeatable-read"},
           {"raft", "--rate", "1234567.125", "--store", "/tmp/runs"},
           {"redis-sentinel", "--wait", "2"},
           {ExampleStore(), "--set", "quorum=2", "--nodes", "3"},
           {"example-store", "--set", "quorum=2"},
           {"example-store", "--nemesis", "upgrade", "--upgrade", "--set quorum=2"},
           {"etcd", "--nemesis", "upgrade:all", "--upgrade", "--bin /usr/bin --serializable"},
           {"etcd", "--serializable", "--time-limit", "1.5m", "--op-timeout", "250ms"}}) {
    const TestOptions options = Parse(words);
    std::vector<std::string> command = ToCommand(options, *RequireTarget(options));
    command.erase(command.begin(), command.begin() + 2);  // "cleave test"
    EXPECT_EQ(ToJson(NewTestRecord(Parse(command))), ToJson(NewTestRecord(options)))
        << words.back();
  }
}

TEST(TestArguments, APlanNeedsOnlyOneReadingOfItsTargetFile) {
  const TemporaryDirectory top;
  const std::string file = top.Write("kv.json", R"({"name": "kv", "ports": {"port": 1},
      "start": ["true", "{mode}"], "ready": "tcp://{ip}:{port}", "settings": {"mode": ["a", "b"]},
      "when": {"mode=b": {"avoid": ["kill"]}}, "client": {"register": {
        "read": {"url": "http://{ip}:{port}/{key}"},
        "write": {"url": "http://{ip}:{port}/{key}", "body": "{value}"}}}})");
  const auto named = RequireTarget(file);
  top.Write("kv.json", "half of an edit");
  const Plan plan = MakePlan(ToTestOptions(ParseTestLine(file + " --set mode=b"), named), named);
  EXPECT_EQ(plan.faults, (std::vector{FindFault("partition"), FindFault("pause")}));
}

TEST(TestArguments, TheCommandBeginsAsTheUserCalledTheProgram) {
  unsetenv("CLEAVE_COMMAND");
  EXPECT_EQ(PlanOfTestRequest(ParseTestLine("raft")).options.command.front(), "cleave");
  setenv("CLEAVE_COMMAND", "./cleave", 1);
  EXPECT_EQ(PlanOfTestRequest(ParseTestLine("raft")).options.command.front(), "./cleave");
  unsetenv("CLEAVE_COMMAND");
}

TEST(TestArguments, ATargetWithASingleServerGetsOneNodeAndOnlyPossibleFaults) {
  const TestOptions options = Parse({"postgres"});
  EXPECT_EQ(options.nodes, 1);
  EXPECT_EQ(options.nemesis, (std::vector<std::string>{"kill", "pause"}));
  EXPECT_EQ(Parse({"postgres", "--nodes", "3"}).nodes, 3);  // refused later, by MakePlan
  const TestOptions pair = Parse({"postgres", "--topology", "sync-standby"});
  EXPECT_EQ(pair.nodes, 2);
  EXPECT_EQ(pair.nemesis, (std::vector<std::string>{"partition", "kill", "pause"}));
  EXPECT_EQ(Parse({"raft"}).nodes, TestOptions{}.nodes);
}

TEST(TestArguments, TheFileOfAStoreDecidesTheNumberOfNodes) {
  EXPECT_EQ(Parse({ExampleStore()}).nodes, 3);
}

TEST(TestArguments, BeyondQuorumIsAShapeOfDamage) {
  const auto faults = [](const std::string& nemesis) {
    return Parse({"raft", "--beyond-quorum", "--nemesis", nemesis}).nemesis;
  };
  EXPECT_EQ(faults("kill,damage"), (std::vector<std::string>{"kill", "damage:beyond-quorum"}));
  EXPECT_EQ(faults("damage:flip"), (std::vector<std::string>{"damage:flip-beyond-quorum"}));
  EXPECT_THROW(faults("kill"), UsageError);
}

TEST(TestArguments, ASettingIsANameAndAValue) {
  const TestOptions options = Parse({ExampleStore(), "--set", "a=1", "--set", "b=x=y"});
  EXPECT_EQ(options.target_flags, (std::map<std::string, std::string>{{"a", "1"}, {"b", "x=y"}}));
  EXPECT_THROW(Parse({ExampleStore(), "--set", "quorum"}), UsageError);
  EXPECT_THROW(Parse({ExampleStore(), "--set", "=2"}), UsageError);
}

TEST(TestArguments, AnUpgradeHasOptionsOfTheTarget) {
  const auto flags = [](const std::string& upgrade) {
    return Parse({"etcd", "--upgrade", upgrade}).upgrade_flags;
  };
  EXPECT_EQ(flags("--bin /usr/bin"), (std::map<std::string, std::string>{{"bin", "/usr/bin"}}));
  EXPECT_THROW(flags("--bin /no/such/folder"), UsageError);
  EXPECT_THROW(flags("--seed 3"), UsageError);
}

TEST(TestArguments, AFolderExistsAndIsNamedFromTheRoot) {
  const std::string here = std::filesystem::canonical(".");
  EXPECT_EQ(Parse({"postgres", "--bin", "."}).target_flags.at("bin"), here);
  EXPECT_THROW(Parse({"postgres", "--bin", "/no/such/folder"}), UsageError);
  EXPECT_THROW(Parse({"postgres", "--bin", "/etc/passwd"}), UsageError);
}

TEST(TestArguments, TheDefaultNemesisIntervalIsShorterInShortRuns) {
  EXPECT_EQ(Parse({"raft", "--time-limit", "60s"}).nemesis_interval, 5'000'000'000);
  EXPECT_EQ(Parse({"raft", "--time-limit", "12s"}).nemesis_interval, 2'000'000'000);
  EXPECT_EQ(Parse({"raft", "--time-limit", "10s", "--nemesis", "kill"}).nemesis_interval,
            2'000'000'000);
}

}  // namespace
}  // namespace cleave
