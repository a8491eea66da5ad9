// A run whose nodes did not serve again is invalid, unless something else is to blame.

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/tests/program_test.h"
#include "harness/verdict/run_checks.h"

namespace cleave {
namespace {

using testing::HasSubstr;

const Recovery kMissing = {120'000'000'000, {{"n2", "n2 exited with 1.\n  no space"}}, {}};

TEST(JudgeRecovery, ANodeThatDidNotServeAgainIsAnAnomalyWithTheEndOfItsLog) {
  const CheckResult result = JudgeRecovery(kMissing, false);
  EXPECT_EQ(result.verdict, Verdict::kInvalid);
  EXPECT_EQ(result.reason, "did not recover: n2 did not serve again within 2 min");
  ASSERT_EQ(result.anomalies.size(), 1u);
  EXPECT_THAT(result.anomalies[0].explanation, HasSubstr("no space"));
}

TEST(JudgeRecovery, IsUnknownIfSomethingElseMayBeToBlame) {
  Recovery excused = kMissing;
  excused.excuses = {"partition n1|n2 was not healed"};
  const CheckResult result = JudgeRecovery(excused, false);
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("partition n1|n2 was not healed"));
  EXPECT_EQ(JudgeRecovery(kMissing, true).verdict, Verdict::kUnknown);
}

TEST(JudgeRecovery, NamesEachExcuseOnce) {
  Recovery excused = kMissing;
  excused.excuses = {"it may need an operator", "it may need an operator"};
  EXPECT_THAT(JudgeRecovery(excused, false).reason, HasSubstr("blame: it may need an operator\n"));
}

TEST(JudgeRecovery, IsValidIfAllNodesServedAgain) {
  EXPECT_EQ(JudgeRecovery({5, {}, {"a fault was not healed"}}, true).verdict, Verdict::kValid);
}

std::string FileIn(const TemporaryDirectory& directory, const char* name) {
  std::ifstream in(directory.path() / name);
  return {std::istreambuf_iterator<char>(in), {}};
}

TEST(JudgeRecovery, CheckSaysItAgainInEveryFile) {
  TemporaryDirectory directory;
  std::string history;
  for (int i = 0; i < 24; i += 2) {
    const std::string f = i == 0 ? "write" : "read", index = std::to_string(i);
    const std::string next = std::to_string(i + 1), asked = i == 0 ? "1" : "null";
    history += R"({"index":)" + index + R"(,"type":"invoke","process":0,"f":")" + f +
               R"(","value":)" + asked + "}\n" + R"({"index":)" + next +
               R"(,"type":"ok","process":0,"f":")" + f + R"(","value":1})" + "\n";
  }
  directory.Write("history.jsonl", history);
  directory.Write("test.json", R"({"options":{"target":"raft","workload":"register"},
      "recovery":{"waited":120000000000,"missing":{"n2":"n2 exited with 1.\n  no space"}}})");
  const ProgramResult result = RunCleave("check " + directory.path().string());
  EXPECT_EQ(result.exit_code, 1) << result.output;
  EXPECT_THAT(result.output, HasSubstr("n2 did not serve again within 2 min"));
  for (const char* file : {"results.json", "junit.xml", "report.html"}) {
    EXPECT_THAT(FileIn(directory, file), HasSubstr("no space")) << file;
  }
  EXPECT_THAT(FileIn(directory, "report.html"), HasSubstr("raft did not recover."));
}

TEST(JudgeRecovery, SaysThatItWasTurnedOff) {
  TemporaryDirectory directory;
  const ProgramResult result = RunCleave(
      "test raft --nemesis none --ops 200 --recovery-time 0 --store " + directory.path().string());
  EXPECT_THAT(result.output, HasSubstr("recovery: skipped (not checked: whether the store recovers "
                                       "(--recovery-time is 0))"));
}

}  // namespace
}  // namespace cleave
