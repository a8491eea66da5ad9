// Tests that a stored run gets the verdict of the live one, and that no sentence decides it.
#include <gmock/gmock.h>

#include "harness/base/temporary_directory_test.h"
#include "harness/controller/results/run_results.h"
#include "harness/history/notation.h"
#include "reports/screen/summary.h"

namespace cleave {
namespace {

class OneJudge : public testing::Test {
 protected:
  /// Judges a valid history, with these keys in test.json.
  Judgement Judged(const Json& keys, const std::vector<std::string>& levels = {}) {
    Json test = {{"options",
                  {{"target", "raft"}, {"workload", "register"}, {"consistency", "linearizable"}}}};
    test.update(keys);
    const RecordedRun run{directory_.path(), ParseNotation("p0: w1 ok | p1: r=1"),
                          TestRecordFromJson(test), Json()};
    Judges judges = JudgesOf(run, {}, levels);
    judges.checkers.resize(1);
    return JudgeAndSummarize(run, judges);
  }
  TemporaryDirectory directory_;
};

TEST_F(OneJudge, AViolationThatTheRunFoundIsNeverForgotten) {
  const Json found = {{"violation", "stale-read at event 3"}};
  EXPECT_EQ(Judged(Json::object()).verdict, Verdict::kValid);
  EXPECT_EQ(Judged(found).verdict, Verdict::kUnknown);
  EXPECT_EQ(Judged(found, {"sequential"}).verdict, Verdict::kValid);
}

TEST_F(OneJudge, AStoreThatNeverStartedGetsOnlyItsError) {
  const Judgement judgement = Judged({{"error", "wrong password"}, {"error_cause", "setup"}});
  EXPECT_EQ(judgement.verdict, Verdict::kUnknown);
  ASSERT_EQ(judgement.results.size(), 1u);
  EXPECT_EQ(judgement.results[0].reason, "wrong password");
}

TEST(ErrorCause, IsReadFromTheTextOnlyWhereItWasNotRecorded) {
  Json test = {{"options", {{"target", "raft"}}}, {"error", "lost the agent of n1: gone"}};
  EXPECT_EQ(TestRecordFromJson(test)->error_cause, kMachineLost);
  test["error_cause"] = kSetupFailed;
  EXPECT_EQ(TestRecordFromJson(test)->error_cause, kSetupFailed);
}

TEST(OlderRecord, GetsAsDataWhatItHasOnlyInSentences) {
  const Json stored = ParseJson(R"json({"options": {"target": "raft"},
      "violation": "stale-read of key k at event 3",
      "recovery": {"unchecked": ["writes, because it makes none"]},
      "audit": {"failed": ["the data of n3 (it exited (twice))"],
                "findings": [{"name": "corrupt", "explanation": "Bad.\npage 7\nmore"}]}})json");
  const TestRecord test = TestRecordFromJson(stored).value_or(TestRecord());
  EXPECT_EQ(test.early.name, "stale-read");
  EXPECT_EQ(test.early.event, 3);
  EXPECT_THAT(test.recovery.left_out, testing::ElementsAre(Unchecked{CheckEnding::kDoesNotApply,
                                                                     "writes", "it makes none"}));
  EXPECT_EQ(UncheckedFromJson(test.audit["unchecked"][0]),
            (Unchecked{CheckEnding::kUnfinished, "the data of n3", "it exited (twice)"}));
  EXPECT_EQ(test.audit["findings"][0]["log_line"], "page 7");
}

TEST_F(OneJudge, ARefusedFunctionIsNamedInTheHeadlineAndInTheResults) {
  const Judgement judgement = Judged(
      ParseJson(R"({"target": {"description": {"refused_by_server": {"functions": ["cas"]}}}})"));
  EXPECT_THAT(Summary(judgement, History()),
              testing::StartsWith("VALID (promised: linearizable), not checked: cas\n"));
  EXPECT_EQ(DumpJson(ResultsJson(judgement, History())["unchecked"]),
            R"([{"check":"functions","ending":"does-not-apply","subject":"cas",)"
            R"("cause":"the server refuses it"}])");
}

TEST_F(OneJudge, ACheckThatCouldNotFinishSaysWhy) {
  const Json results = ResultsJson(Judged({{"interrupted", true}}), History());
  EXPECT_EQ(results["checkers"][0]["ending"], "proved");
  EXPECT_EQ(results["checkers"][1]["ending"], "unfinished");
  EXPECT_EQ(results["unchecked"][0]["cause"], "the run did not go to its end");
}

TEST(AnomalyKind, IsAKeyOfTheResults) {
  const auto kind = [](const char* checker, const char* notation) {
    const History history = ParseNotation(notation);
    const Judges judges{{checker}, {}, ""};
    return ResultsJson(Judge(history, judges), history)["checkers"][0]["anomalies"].at(0)["kind"];
  };
  EXPECT_EQ(kind("linearizable", "p0: w1 ok | p0: w2 ok | p1: r=1"), "stale read");
  EXPECT_EQ(kind("list-append", "p0: rxay1 | p1: ryax1 | p0: ok | p1: ok | p2: rx1ry1 ok"),
            "write skew");
}

}  // namespace
}  // namespace cleave
