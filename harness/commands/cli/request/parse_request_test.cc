// Words become a request, which suites, replay and shrink edit, and which becomes words again.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/commands/cli/test_arguments.h"
#include "harness/commands/shrink/test_words.h"

namespace cleave {
namespace {

using testing::HasSubstr;
using testing::ThrowsMessage;

std::string LineOfRequest(const TestRequest& request) { return Join(request.Words(), " "); }

TEST(TestRequest, HasTypedValuesAndKeepsTheirSpellingAndOrder) {
  const TestRequest request = ParseTestLine(
      "--rate=0.5 --no-online --target raft --time-limit 5m --datagrams -y --nemesis kill,pause");
  const TestOptions& options = request.options();
  EXPECT_EQ(options.rate, 0.5);
  EXPECT_EQ(options.time_limit, 300 * kSecond);
  EXPECT_THAT(options.nemesis, testing::ElementsAre("kill", "pause"));
  EXPECT_TRUE(options.yes && !options.online && options.target_flags.contains("datagrams"));
  EXPECT_EQ(options.op_timeout, 2 * kSecond);
  EXPECT_FALSE(request.Has(&TestOptions::op_timeout));
  EXPECT_EQ(LineOfRequest(request),
            "raft --rate 0.5 --no-online --time-limit 5m --datagrams --yes --nemesis kill,pause");
}

TEST(TestRequest, JepsensNamesBecomeCleaves) {
  const auto options = [](const char* line) { return ToTestOptions(ParseTestLine(line)); };
  EXPECT_EQ(options("raft -w list-append").workload, "append");
  EXPECT_EQ(options("raft -w rw-register").workload, "wr");
  EXPECT_EQ(options("raft -w cas-register").workload, "register");
  EXPECT_THAT(options("raft --nemesis kill,packet,bitflip").nemesis,
              testing::IsSupersetOf({"kill", "delay", "loss", "damage:flip"}));
}

TEST(TestRequest, AValueMayLookLikeAnOption) {
  const TestRequest request = ParseTestWords({"raft", "--fault-inject", "--nodes=3"});
  EXPECT_EQ(request.options().fault_inject, "--nodes=3");
  EXPECT_FALSE(request.Has(&TestOptions::nodes));
}

TEST(TestRequest, ASwitchOfATargetIsOffWithZero) {
  EXPECT_THAT(ParseTestLine("raft --datagrams=0").options().target_flags, testing::IsEmpty());
}

TEST(TestRequest, AWrongWordIsNamedAndLeavesNothingForTheNextParse) {
  for (const auto& mistake :
       std::map<std::string, std::string>{{"--nodes three", "--nodes: 'three' is not a number"},
                                          {"--nodes 99999999999", "is not a number"},
                                          {"--calm soon", "--calm: 'soon' is not a duration"},
                                          {"--set quorum", "--set: 'quorum' is not NAME=VALUE"},
                                          {"--capture=maybe", "--capture: it takes no value"},
                                          {"--lease 0", "--lease"},
                                          {"--nodes 3 --nodes 5", "--nodes"},
                                          {"--nodes", "--nodes"},
                                          {"--ndoes=3", "did you mean '--nodes'?"},
                                          {"--survives clock", "a test that explores"},
                                          {"etcd", "unexpected argument 'etcd'"}}) {
    EXPECT_THAT([&] { ParseTestLine("raft --keep-going " + mistake.first); },
                ThrowsMessage<UsageError>(HasSubstr(mistake.second)));
    EXPECT_EQ(LineOfRequest(ParseTestLine("etcd")), "etcd");
  }
}

TEST(TestRequest, EveryRowOfTheTableComesBackFromItsWords) {
  std::set<int> places;
  for (const TestOption& row : TestOptionTable()) {
    EXPECT_TRUE(row.place == 0 || places.insert(row.place).second) << row.name;
    const std::string text = row.IsSwitch()                  ? "true"
                             : row.name == "set"             ? "a=7"
                             : row.name == "nemesis-overlap" ? "any"
                                                             : "7";
    const TestRequest request = ParseTestWords(row.Words(text));
    EXPECT_EQ(request.Text(row.member), text) << row.name;
    TestOptions again;
    row.Parse(row.Text(request.options()), &again);
    EXPECT_EQ(row.Text(again), row.Text(request.options())) << row.name;
  }
}

TEST(TestRequest, ARowFindsItsFilesBesideTheSuiteAndNothingElse) {
  const TemporaryDirectory top;
  const std::string schedule = top.Write("faults", R"({"faults": []})");
  std::filesystem::create_directory(top / "etcd");
  Suite suite = ReadSuite(top.Write("night.json", R"({"tests": [{"name": "a", "explore": "1m",
    "args": "etcd --schedule=faults --avoid clock --bin etcd --favour-new --avoid=kill"}]})"));
  CheckSuiteRows(&suite);
  EXPECT_EQ(LineOfRequest(suite.tests[0].request), "etcd --schedule " + schedule +
                                                       " --avoid clock --avoid kill --bin " +
                                                       (top / "etcd").string());
  EXPECT_EQ(suite.tests[0].request.options().avoid, (std::vector<std::string>{"clock", "kill"}));
  EXPECT_EQ(suite.tests[0].search_options, (SearchOptions{{}, true}));
}

TEST(TestRequest, TheErrorOfARowHidesItsPasswords) {
  const TemporaryDirectory top;
  Suite suite = ReadSuite(top.Write("night.json", R"({"tests": [
    {"name": "a", "args": "raft --ndoes 3", "matrix": {"set": ["password=first secret"]}},
    {"name": "b", "args": "postgres postgresql://me:second-secret@db/scratch"}]})"));
  EXPECT_THAT([&] { CheckSuiteRows(&suite); },
              ThrowsMessage<UsageError>(
                  testing::AllOf(HasSubstr("me:***@db"), testing::Not(HasSubstr("secret")))));
}

std::string ChangedLine(const std::string& recorded, const std::vector<std::string>& changes) {
  return LineOfRequest(FixedRequest(ParseTestLine(recorded), ParseTestChanges(changes), false));
}

TEST(RerunRequest, ConsentIsNotInheritedAndTheFlagsOfTheTargetAre) {
  const std::string recorded = "raft --nemesis kill --yes --upgrade '--bin x' --datagrams --seed 7";
  EXPECT_EQ(ChangedLine(recorded, {}), "raft --upgrade --bin x --datagrams");
  const Scenario scenario{.schedule = {3, {}}, .time = kSecond, .clients = 2, .op_timeout = 1000};
  const TestRequest fixed = FixedRequest(ParseTestLine(recorded), TestRequest(), false);
  EXPECT_EQ(LineOfRequest(RequestOfScenario(fixed, scenario, "s.json")),
            "raft --datagrams --nodes 3 --concurrency 2 --rate 0 --op-timeout 1us --time-limit 1s "
            "--schedule s.json");
}

TEST(RerunRequest, AChangeReplacesItsOptionAndAnEmptyOneRemovesIt) {
  const std::string recorded = "etcd --bin /gone --serializable --no-online --recovery-time 9s";
  EXPECT_EQ(ChangedLine(recorded, {"--online", "--bin=/new", "--recovery-time", "1s"}),
            "etcd --serializable --online --bin /new --recovery-time 1s");
  EXPECT_EQ(ChangedLine(recorded, {"--bin=", "--serializable", "", "--recovery-time", ""}),
            "etcd --no-online");
  EXPECT_THROW(ChangedLine(recorded, {"--serializable", "no"}), UsageError);
}

TEST(RerunRequest, WhatIsSetForEachRunIsRefusedWithTheReason) {
  for (const char* word : {"--nodes=3", "--no-keep-asking", "-y", "--rate="}) {
    EXPECT_THAT([word] { ChangedLine("raft", {word}); },
                ThrowsMessage<UsageError>(HasSubstr("set for each run")));
  }
}

TEST(RerunRequest, AHiddenSecretMustBeGivenAgain) {
  const std::string recorded = "a.json --set password=*** --set quorum=1";
  EXPECT_THAT([&] { ChangedLine(recorded, {}); },
              ThrowsMessage<UsageError>(HasSubstr("-- --set password=***")));
  EXPECT_EQ(ChangedLine(recorded, {"--set=password=x", "--target", "b.json"}),
            "b.json --set quorum=1 --set password=x");
}

}  // namespace
}  // namespace cleave
