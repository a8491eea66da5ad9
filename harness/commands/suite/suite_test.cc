// Tests suite files, and the nights that are planned from them.
#include "harness/commands/suite/suite.h"

#include <gmock/gmock.h>

#include "harness/base/suggest.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/commands/suite/classify.h"
#include "harness/commands/suite/results/digest.h"
#include "harness/commands/suite/run_queue.h"

namespace cleave {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

class SuiteFile : public testing::Test {
 protected:
  Suite Read(const std::string& text) { return ReadSuite(directory_.Write("night.json", text)); }
  Suite Row(const std::string& keys) {
    return Read(R"({"seeds": 2, "tests": [{"name": "a", )" + keys + "}]}");
  }
  TemporaryDirectory directory_;
};

TEST_F(SuiteFile, AMatrixMakesATestOfEachCombination) {
  const Suite suite = Row(R"("args": "raft", "matrix": {"nodes": [3, 5], "capture": [true, false]},
      "known": {"test": "a/nodes=5", "anomaly": "lost", "ticket": "T-1"} /* a comment */)");
  ASSERT_EQ(suite.tests.size(), 4U);
  EXPECT_EQ(suite.tests[0].name, "a/nodes=3/capture=true");
  EXPECT_THAT(suite.tests[0].written, ElementsAre("raft", "--nodes", "3", "--capture"));
  EXPECT_THAT(suite.tests[3].written, ElementsAre("raft", "--nodes", "5"));
  EXPECT_EQ(suite.tests[0].expectation.known.size(), 0U);
  EXPECT_EQ(suite.tests[3].expectation.known.size(), 1U);
}

TEST_F(SuiteFile, ArgumentsHaveQuotes) {
  EXPECT_THAT(Row(R"("args": " my\\ store.json  --schedule='my s.json' \"a 'b'\" '' $HOME")")
                  .tests[0]
                  .written,
              ElementsAre("my store.json", "--schedule=my s.json", "a 'b'", "", "$HOME"));
}

TEST_F(SuiteFile, WholeNumbersMayHaveAPoint) {
  EXPECT_EQ(Row(R"("args": "raft", "seeds": 3.0)").tests[0].fresh_seeds, 3U);
  EXPECT_THAT(Row(R"("args": "raft", "seeds": [7.0, 8])").tests[0].seeds, ElementsAre(7U, 8U));
}

TEST_F(SuiteFile, AMistakeIsNamedWithItsRow) {
  const std::map<std::string, std::string> mistakes = {
      {R"("expcet": "lost")", "row 1 (a): unknown key 'expcet': did you mean 'expect'?"},
      {R"("seeds": 0)", "\"seeds\" must be"},
      {R"("seeds": 1.5)", "\"seeds\" must be"},
      {R"("seeds": [1, 1])", "different seeds"},
      {R"("seeds": [-1])", "different seeds"},
      {R"("timeout": "soon")", "not a duration"},
      {R"("matrix": {"nodes": []})", "list of values"},
      {R"("matrix": {"nodes": [3, 3]})", "used twice"},
      {R"("control": "raft 'x")", "not closed"},
      {R"("hunt": true)", "needs an anomaly"},
      {R"("expect": "lost", "hunt": true, "at_least": 0.5)", "ends at its first hit"},
      {R"("never": "lost")", "needs an anomaly"},
      {R"("expect": "lost", "versions": {"affected": "~3"})", "no range"},
      {R"("known": [{"anomaly": "lost"}])", "known: \"ticket\" is missing"},
      {R"("known": [{"anomaly": "lost", "ticket": "T", "test": "b"}])", "no such test"},
      {"]", "line 1"}};
  for (const auto& mistake : mistakes) {
    EXPECT_THAT([&] { Row(R"("args": "raft", )" + mistake.first); },
                testing::ThrowsMessage<UsageError>(HasSubstr(mistake.second)));
  }
  for (const char* text : {"", "[]", "{}", R"({"tests": []})", R"({"tests": [1]})"})
    EXPECT_THROW(Read(text), UsageError) << text;
}

TEST_F(SuiteFile, SeedsFollowTheNightsSeedUnlessTheyAreFixed) {
  const Suite suite = Row(R"("args": "raft"}, {"name": "b", "args": "raft", "seeds": [7])");
  const Night monday = PlanNight(suite, "monday"), tuesday = PlanNight(suite, "tuesday");
  EXPECT_EQ(PlanDifference(monday, PlanNight(suite, "monday")), "");
  EXPECT_EQ(monday.tests[0].seeds.size(), 2U);
  EXPECT_NE(monday.tests[0].seeds, tuesday.tests[0].seeds);
  EXPECT_THAT(tuesday.tests[1].seeds, ElementsAre(7U));
}

TEST_F(SuiteFile, AResumedHuntGoesOnOnlyAfterMisses) {
  using enum RunStatus;
  const Suite suite = Row(R"("args": "raft --bug x", "control": "raft", "expect": "lost",
                             "hunt": true, "seeds": [1, 2, 3])");
  struct Case {
    std::vector<RunStatus> hunt;
    RunStatus control;
    size_t left;
    int exit_code;
  };
  const std::vector<Case> cases = {{{kMissed}, kPassed, 2, 2},
                                   {{kMissed, kPassed}, kPassed, 0, 0},
                                   {{kMissed, kMissed, kPassed}, kPassed, 0, 0},
                                   {{kMissed, kMissed, kMissed}, kPassed, 0, 1},
                                   {{kOtherVersion}, kPassed, 0, 0},
                                   {{kMissed, kError}, kPassed, 0, 255},
                                   {{kMissed, kFailed}, kPassed, 0, 1},
                                   {{kMissed}, kFailed, 0, 1}};
  for (const Case& one : cases) {
    SCOPED_TRACE(&one - cases.data());
    Night night = NightFromJson(ToJson(PlanNight(suite, "monday")));
    const auto add = [&night](const std::string& test, uint64_t seed, RunStatus status) {
      night.runs.push_back({test, seed, status, {"lost"}, "", "", {}, {}});
    };
    add("a/control", 1, one.control);
    for (size_t i = 0; i < one.hunt.size(); ++i) add("a", i + 1, one.hunt[i]);
    RunQueue queue(suite, night);
    size_t queued = 0;
    while (queue.Next(1, true)) ++queued;
    EXPECT_EQ(queued, one.left);
    EXPECT_EQ(DigestNight(night).not_run, one.left);
    EXPECT_EQ(DigestNight(night).exit_code, one.exit_code);
  }
}

TEST_F(SuiteFile, AnEntryOfTheGalleryHitsOrMissesButItsControlMustBeValid) {
  Suite suite = Row(R"("args": "raft --bug x", "control": "raft", "expect": "G0", "never": "G1a")");
  const auto status = [&suite](size_t test, Verdict verdict, const std::vector<std::string>& names,
                               const std::string& error = "") {
    NightRun run;
    run.first.judgement = {verdict};
    run.first.error = error;
    for (const std::string& name : names) run.first.anomalies.push_back({name, name, ""});
    suite.tests[test].expectation.only_shows = true;
    ClassifyRun(suite.tests[test].expectation, &run);
    return run.status;
  };
  EXPECT_EQ(status(0, Verdict::kInvalid, {"G0", "lost"}), RunStatus::kPassed);
  EXPECT_EQ(status(0, Verdict::kInvalid, {"lost"}), RunStatus::kMissed);
  EXPECT_EQ(status(0, Verdict::kUnknown, {}), RunStatus::kMissed);
  EXPECT_EQ(status(0, Verdict::kInvalid, {"G0", "G1a"}), RunStatus::kFailed);
  EXPECT_EQ(status(0, Verdict::kUnknown, {}, "environment"), RunStatus::kError);
  EXPECT_EQ(status(1, Verdict::kInvalid, {"lost"}), RunStatus::kFailed);
  EXPECT_EQ(status(1, Verdict::kUnknown, {}), RunStatus::kUndecided);
}

TEST(Versions, AreComparedAsNumbersAndOnlyAsFarAsTheRangeGoes) {
  EXPECT_TRUE(InVersionRange("10.11.19-MariaDB", "<11.6.2"));
  EXPECT_FALSE(InVersionRange("11.6.2", "<11.6.2"));
  EXPECT_FALSE(InVersionRange("11.10.0", "<11.6.2"));
  EXPECT_TRUE(InVersionRange("db2 (x86) 3.5.9", "<=3.5"));
  EXPECT_FALSE(InVersionRange("3.4.9", ">=3.5 <3.5.28"));
  EXPECT_TRUE(IsAffected({{"2.0"}, "", "", {}}, "unknown"));
  EXPECT_FALSE(IsAffected({{"15"}, "mariadb", "", {}}, "postgres 15.2 → mariadb 11.8"));
}

}  // namespace
}  // namespace cleave
