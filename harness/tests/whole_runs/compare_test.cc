// Runs `cleave compare` as a user would, on small run directories.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"

namespace cleave {
namespace {

using testing::HasSubstr;

class CompareCommand : public testing::Test {
 protected:
  /// A write and a read of it, of a run that nobody has judged.
  void WriteRun(const std::string& name, const std::string& target) {
    std::string history;
    for (int i = 0; i < 4; ++i) {
      history += R"({"index":)" + std::to_string(i) + R"(,"time":)" +
                 std::to_string(i * 1'000'000) + R"(,"process":0,"type":")" +
                 (i % 2 == 0 ? "invoke" : "ok") + R"(","f":")" + (i < 2 ? "write" : "read") +
                 R"(","value":)" + (i == 2 ? "null" : "1") + "}\n";
    }
    directory_.Write(name + "/history.jsonl", history);
    directory_.Write(name + "/test.json",
                     R"({"options":{"workload":"register","target":")" + target + "\"}}");
  }

  ProgramResult Compare(const std::string& arguments) {
    return RunShell("cd " + directory_.path().string() + " && " + kProgram + " compare " +
                    arguments);
  }

  TemporaryDirectory directory_;
};

TEST_F(CompareCommand, PrintsATableAndWritesAPage) {
  WriteRun("a", "raft");
  WriteRun("b", "etcd");
  const ProgramResult result = Compare("a b");
  EXPECT_EQ(result.exit_code, 0) << result.output;
  EXPECT_THAT(result.output, HasSubstr("a has no figures yet, so it is judged now"));
  EXPECT_THAT(result.output, HasSubstr("raft          etcd"));
  EXPECT_THAT(result.output, HasSubstr("linearizable  linearizable"));
  EXPECT_TRUE(std::filesystem::exists(directory_ / "compare.html"));
}

TEST_F(CompareCommand, ARunThatIsNamedTwiceIsOneRun) {
  WriteRun("a", "raft");
  std::filesystem::create_directory_symlink("a", directory_ / "latest");
  const ProgramResult result = Compare("a latest");
  EXPECT_EQ(result.exit_code, 254);
  EXPECT_THAT(result.output, HasSubstr("name two runs at least"));
}

TEST_F(CompareCommand, WhatIsNoRunIsRefused) {
  WriteRun("a", "raft");
  const std::string file = directory_.Write("history.edn", "");
  for (const std::string& other : {file, std::string("b"), directory_.path().string()}) {
    const ProgramResult result = Compare("a " + other);
    EXPECT_EQ(result.exit_code, 254) << result.output;
    EXPECT_THAT(result.output, HasSubstr(other));
    EXPECT_FALSE(std::filesystem::exists(directory_ / "compare.html"));
  }
}

}  // namespace
}  // namespace cleave
