// A new user's way from `cleave init` and `cleave install` to a verdict.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <regex>

#include "harness/base/user_json.h"
#include "harness/cluster/machine_test.h"
#include "harness/commands/cli/suites/suite_rows.h"
#include "harness/tests/program_test.h"
#include "targets/registry.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class NewStoreTest : public testing::Test {
 protected:
  void SetUp() override { Expect(0, "$C init mine"); }
  /// Runs a shell's line, in which $C is the program, and returns its output.
  std::string Expect(int exit_code, const std::string& line) const {
    const ProgramResult result =
        RunShell("cd " + directory_.path().string() + "; ln -sf " + kProgram +
                 " program; C=$PWD/program; export XDG_CACHE_HOME=$PWD/cache; "
                 "unset CLEAVE_NO_INSTALL MAMBA_EXE; { " +
                 line + "; }");
    EXPECT_EQ(result.exit_code, exit_code) << line << "\n" << result.output;
    return result.output;
  }
  std::string Describe(const std::string& fields) const {
    Json json = ReadUserJson(directory_ / "mine/mine.json");
    json.merge_patch(ParseJson(fields));
    return directory_.Write("mine/mine.json", DumpJson(json));
  }
  void Script(const std::string& path, const std::string& text) const {
    std::filesystem::permissions(directory_.Write(path, "#!/bin/sh\n" + text + "\n"),
                                 std::filesystem::perms::owner_all);
  }
  TemporaryDirectory directory_;
};

TEST_F(NewStoreTest, InitOverwritesNothingAndRefusesBadNames) {
  EXPECT_THAT(Expect(254, "rm mine/client.py; $C init mine"), HasSubstr("exists already"));
  EXPECT_FALSE(exists(directory_ / "mine/client.py"));
  for (const std::string name : {"'a b'", "''", "..", "suite", "program"}) {
    Expect(254, "$C init " + name);
  }
}

TEST_F(NewStoreTest, TheCallersVirtualEnvironmentComesBeforeTheSystem) {
  // With private files, only a run has the overlay that "check" needs.
  Describe(R"({"check": ["python3", "-c", "import my_driver, cleave_client"],
               "private_files": null})");
  Expect(0, "/usr/bin/python3 -m venv --without-pip env && cd env/lib/*/site-* && :>my_driver.py");
  EXPECT_THAT(Expect(255, "$C install mine/mine.json"), HasSubstr("my_driver"));
  Expect(0, ". env/bin/activate; $C install mine/mine.json");
}

TEST_F(NewStoreTest, InstallFetchesIntoTheCacheOrSaysHow) {
  Describe(R"({"conda": ["mined=2"], "start": ["mined"]})");
  Script("tools/sh", "exec /bin/sh \"$@\"");
  EXPECT_THAT(Expect(255, "PATH=$PWD/tools $C install mine/mine.json"),
              testing::AllOf(HasSubstr("micromamba is missing"), HasSubstr("--bin DIR")));
  const std::string install = "PATH=$PWD/tools:$PATH $C install mine/mine.json";
  Script("tools/micromamba", "mkdir -p $4/bin; cp /bin/true $4/bin/mined; test -e online");
  EXPECT_THAT(Expect(255, "CLEAVE_NO_INSTALL=1 " + install), HasSubstr("install with: microm"));
  EXPECT_THAT(Expect(255, install), HasSubstr("could not install mined=2"));
  EXPECT_FALSE(exists(directory_ / "cache/cleave/programs/mine"));
  EXPECT_THAT(Expect(0, "touch online; " + install), HasSubstr("-c conda-forge mined=2"));
  Expect(0, "rm online; " + install);
}

class NewStoreEndToEnd : public NewStoreTest {
 protected:
  void SetUp() override {
    if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
    NewStoreTest::SetUp();
  }
  const std::string brief_ = " --nemesis none --ops 100 --concurrency 2 --op-timeout 30s";
};

TEST_F(NewStoreEndToEnd, WhatInitWritesRunsAtOnce) {
  Expect(0, "$C test mine/mine.json" + brief_);
  Expect(0, "$C init a/js --language javascript && $C test a/js/js.json" + brief_);
  EXPECT_THAT(Expect(0, "$C suite mine/suite.json --list"), HasSubstr("mine/mine.json"));
}

TEST_F(NewStoreEndToEnd, NoServerOfAFileFromInitChangesTheProject) {
  Expect(0, "$C init web --language http");
  for (const std::string name : {"mine", "web"}) {
    Expect(0, "cd " + name + R"(; echo dear >notes
      sed -i '1a import os; open(os.path.dirname(__file__) + "/notes", "w")' server.py
      $C test )" + name + ".json" + brief_ + " && grep dear notes");
  }
}

TEST_F(NewStoreEndToEnd, ItsSuitePassesAndItsSeededBugIsFound) {
  Expect(0, "$C suite mine/suite.json");
  Expect(1, "$C test mine/mine.json --set sync=off --nemesis power-loss --time-limit 20s");
}

TEST_F(NewStoreEndToEnd, EachDataTypeHasItsPromise) {
  const std::string file = Describe(R"({"offers": {"append": ["txn"]},
                                        "promises": {"append": "snapshot-isolation"}})");
  EXPECT_EQ(PlanOfRow({file}).options.consistency, "linearizable");
  Describe(R"({"offers": {"register": null}})");
  EXPECT_EQ(PlanOfRow({file}).options.consistency, "snapshot-isolation");
}

TEST_F(NewStoreEndToEnd, TheSetupGetsFreeSettingsAndItsFailureIsQuoted) {
  Describe(R"({"settings": {"a": "1", "b": "2", "c": {"path": "c"}, "d": {"path": "d"}},
               "setup": ["sh", "-c", "echo {a},{b},{c},{d}; exit 3"]})");
  const std::string here = canonical(directory_.path());
  EXPECT_THAT(Expect(255, "$C test mine/mine.json --set 'b=x y=z' --set d=e" + brief_),
              testing::AllOf(HasSubstr("\"setup\" exited with 3"),
                             HasSubstr("1,x y=z," + here + "/mine/c," + here + "/e\n")));
}

TEST_F(NewStoreEndToEnd, AFailingProbeIsQuotedWhileTheTestStillWaits) {
  // The probe succeeds only after its words have reached the user.
  Describe(R"({"ready": ["sh", "-c", "echo no quorum; grep -q 'with 1: no quorum' ../said"]})");
  Expect(0, "$C test mine/mine.json" + brief_ + " 2>said");
}

class ShippedEndToEnd : public testing::TestWithParam<std::string> {};

TEST_P(ShippedEndToEnd, IsInstalledAndValid) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const std::string target = GetParam().substr(0, GetParam().find(' '));
  const auto installed = RunShell(kProgram + (" install " + target));
  if (installed.exit_code != 0) GTEST_SKIP() << installed.output;
  const TemporaryDirectory runs;
  // On a busy machine, the library's known races can break a cluster without any fault.
  const std::string nodes = target == "hashicorp-raft" ? " --nodes 1" : "";
  // On a busy machine, many clients of Cassandra contend until each cas times out.
  const std::string clients = target == "cassandra" ? " --concurrency 3" : " --concurrency 5";
  const ProgramResult result = RunShell(
      kProgram + (" test " + GetParam()) + nodes + clients +
      " --nemesis none --ops 200 --op-timeout 20s --seed 1 --store " + runs.path().string());
  // The output quotes only one node, which may be waiting for another.
  const std::string logs = "tail -n 30 " + runs.path().string() + "/latest/nodes/*/*.log";
  EXPECT_EQ(result.exit_code, 0) << result.output << RunShell(logs).output;
}

std::vector<std::string> ShippedStores() {
  // With two operations for each key, many a key of NATS is read and never written.
  std::vector<std::string> tests = {
      "nats --workload set", "nats --workload queue", "nats --workload register --ops-per-key 2",
      "mongodb --workload set", "mongodb --topology sharded --workload append"};
  for (const TargetInfo& target : Targets()) {
    if (target.make && target.steps.empty() && !target.connect.only) tests.push_back(target.name);
  }
  std::erase(tests, "kafka");  // described/kafka_test.py starts it.
  // Its registers diverge without any fault.
  std::ranges::replace(tests, std::string("openldap"), std::string("openldap --workload set"));
  // These releases ignore some conditions of S3, which their promise leaves out.
  for (const std::string store : {"minio", "garage"})
    std::ranges::replace(tests, store, store + " --workload register");
  // Five nodes of these keep two cores busy for half a minute before they serve.
  for (const std::string store : {"rabbitmq", "pg-auto-failover", "patroni"})
    std::ranges::replace(tests, store, store + " --nodes 3");
  return tests;
}

std::string NameOfShipped(const testing::TestParamInfo<std::string>& test) {
  return std::regex_replace(test.param, std::regex("[ -]+"), "_");
}

INSTANTIATE_TEST_SUITE_P(Every, ShippedEndToEnd, testing::ValuesIn(ShippedStores()), NameOfShipped);

class ShippedMigrationEndToEnd : public testing::TestWithParam<std::string> {};

TEST_P(ShippedMigrationEndToEnd, IsInstalledAndValid) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const auto installed = RunShell(kProgram + (" install " + GetParam()));
  if (installed.exit_code != 0) GTEST_SKIP() << installed.output;
  // The manual's example has its bug unless it is told otherwise.
  const char* mended = GetParam() == "example-polling" ? " --set overlap=1" : "";
  const TemporaryDirectory runs;
  const ProgramResult result =
      RunShell(kProgram + (" test " + GetParam()) + mended + " --store " + runs.path().string());
  EXPECT_EQ(result.exit_code, 0) << result.output;
}

std::vector<std::string> ShippedMigrations() {
  std::vector<std::string> names;
  for (const TargetInfo& target : Targets()) {
    if (!target.steps.empty()) names.push_back(target.name);
  }
  return names;
}

INSTANTIATE_TEST_SUITE_P(Every, ShippedMigrationEndToEnd, testing::ValuesIn(ShippedMigrations()),
                         NameOfShipped);

// Faults bring these states about only rarely, so a patch of the driver does it here.
TEST(FetchedStoresEndToEnd, AreNotBlamedForLateDeliveriesOrABrokenPool) {
  if (!WhyNoNamespaces().empty()) GTEST_SKIP() << WhyNoNamespaces();
  const std::pair<std::string, const char*> patches[] = {
      {"S=rabbitmq W=queue N=1", R"(
from pika.adapters.blocking_connection import BlockingChannel as Channel
consume = Channel.basic_consume
Channel.basic_consume = lambda self, queue, _: consume(self, queue, lambda *_: None)
)"},
      {"S=mongodb W=append N=3", R"(
import pymongo
pools, update = [], pymongo.collection.Collection.update_one
def update_unless_first_pool(self, *args, **options):
    pools.append(self.database.client)
    if pools[0] is pools[-1]:
        raise pymongo.errors.ConfigurationError("Sessions are not supported")
    return update(self, *args, **options)
pymongo.collection.Collection.update_one = update_unless_first_pool
)"}};
  for (const auto& [variables, patch] : patches) {
    const TemporaryDirectory folder;
    std::ofstream(folder / "patch") << patch;
    const ProgramResult result =
        RunShell(variables + " C=" + kProgram + "; cd " + folder.path().string() +
                 " && T=$(dirname " __FILE__ R"()/../../../targets/$S &&
      cp -r $T . && $C install $S &&
      cat patch $T/client.py >$S/client.py &&
      $C test $S/$S.json --workload $W --nemesis none --ops 200 --concurrency 3 --nodes $N \
        --op-timeout 20s && grep -qE '"ok".*(append|drain)' store/latest/history.jsonl)");
    EXPECT_EQ(result.exit_code, 0) << variables << "\n" << result.output;
  }
}

}  // namespace
}  // namespace cleave
