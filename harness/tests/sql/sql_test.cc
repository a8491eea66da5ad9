// Runs the workload `sql` and `cleave isolation` on real servers. All plays are step by step.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>

#include "harness/base/write_file.h"
#include "harness/cluster/machine_test.h"
#include "harness/commands/suite/run_files.h"
#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::ContainsRegex;
using testing::HasSubstr;

class SqlEndToEnd : public testing::Test {
 protected:
  std::string Cleave(const std::string& arguments, int exit_code) {
    const ProgramResult result =
        RunShell("cd '" + top_.path().string() + "' && " + kProgram + " " + arguments);
    EXPECT_EQ(result.exit_code, exit_code) << arguments << "\n" << result.output;
    return result.output;
  }
  /// At READ COMMITTED no statement of this script waits, so every play has the same order.
  std::string PlayPhantom() {
    WriteFile(top_ / "phantom.json", R"({"version": 1, "times": 3, "scripts": [
      {"cells": 0, "cell": 0, "rows": [], "features": "index", "transactions": [
        {"do": [["select", ["grp", 2, 2]], ["select", ["grp", 2, 2]], ["commit"]],
         "turns": [0, 4, 5]},
        {"do": [["insert", [3, 2, 0]], ["commit"]], "turns": [1, 3]}]}]})");
    return Cleave(
        "test postgres --workload sql --script phantom.json --nemesis none "
        "--isolation read-committed --consistency serializable",
        1);
  }
  TemporaryDirectory top_;
};

TEST(SqlOptions, WrongFeaturesAndScriptsAreRefusedBeforeAnythingStarts) {
  const std::pair<const char*, const char*> refusals[] = {
      {"test postgres --workload sql --features usual,no-mrege", "did you mean 'merge'"},
      {"test mysql --workload sql --features index,hash-index", "only one of index, hash-index"},
      {"test postgres --features all", "--features needs --workload sql"},
      {"test postgres --workload sql --script /dev/null", "--script /dev/null"},
      {"isolation etcd", "etcd is no SQL database"}};
  for (const auto& [arguments, words] : refusals) {
    const ProgramResult result = RunCleave(arguments);
    EXPECT_EQ(result.exit_code, 254) << arguments;
    EXPECT_THAT(result.output, HasSubstr(words));
  }
}

TEST_F(SqlEndToEnd, APhantomIsFound) {
  if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
  EXPECT_THAT(PlayPhantom(), HasSubstr("PMP: "));
}

TEST_F(SqlEndToEnd, APhantomIsShrunkToItsStatements) {
  if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
  PlayPhantom();
  EXPECT_THAT(Cleave("shrink store/latest --runs 3 --output small", 1),
              HasSubstr("it needs: insert\n"));
  EXPECT_THAT(ReadFileEnd(top_ / "small/shrink.json"),
              HasSubstr("Shrunk to a script that failed in 3 of 3 plays"));
}

/// At weaker levels than SERIALIZABLE, PostgreSQL has no known race that could fail this test.
TEST_F(SqlEndToEnd, RandomTransactionsKeepWhatTheVendorsDocument) {
  if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
  for (const std::string target : {"postgres --isolation repeatable-read", "mariadb"}) {
    const std::string options =
        " --workload sql --nemesis none --ops 200 --key-count 4 --op-timeout 30s";
    EXPECT_THAT(Cleave("test " + target + options, 0), HasSubstr("transactions committed on"));
  }
}

TEST_F(SqlEndToEnd, TheTablesAreThoseOfHermitage) {
  if (const std::string why = WhyNoNamespaces(); !why.empty()) GTEST_SKIP() << why;
  const auto squeezed = [this](const std::string& target) {
    std::string text = Cleave("isolation " + target, 0);
    text.erase(
        std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }),
        text.end());
    return text;
  };
  EXPECT_THAT(squeezed("postgres"), HasSubstr("read committed - - - - - seen seen seen seen seen\n"
                                              "repeatable read - - - - - - - - seen seen\n"
                                              "serializable - - - - - - - - - -\n"));
  EXPECT_THAT(squeezed("mariadb"),
              ContainsRegex("read uncommitted -( seen){9}\nread committed( -){5}( seen){5}\n"));
}

}  // namespace
}  // namespace cleave
