// The result of --json says what the report and junit.xml say.
#include "harness/commands/cli/result/command_result.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/record/results.h"
#include "reports/report.h"

namespace cleave {
namespace {

TEST(CommandResult, EveryOutputHasTheDoubtsOfAChecker) {
  const Json results = ParseJson(R"({"verdict": "valid", "checkers": [
      {"checker": "append", "verdict": "valid",
       "data": {"warning": "no reads", "lint": [{"text": "a write was sent twice"}]}}]})");
  EXPECT_EQ(ResultOfCommand({.results = JudgementFromJson(results)})["warnings"],
            Json::array({"no reads", "a write was sent twice"}));
  const History history;
  const ReportInput input{"", history, std::nullopt, Json(), JudgementFromJson(results, history)};
  EXPECT_THAT(RenderJUnit(input), testing::HasSubstr("note: a write was sent twice"));
  EXPECT_THAT(RenderReport(input), testing::HasSubstr(">a write was sent twice</p>"));
}

TEST(CommandResult, TheJudgeOfTheDataMayFollowTheCheckOfTornValues) {
  const Json results =
      ParseJson(R"({"checkers": [{"checker": "whole-values"}, {"checker": "linearizable"}]})");
  const Judgement stored = JudgementFromJson(results);
  EXPECT_EQ(stored.JudgeOfData(), stored.Find("linearizable"));
  EXPECT_NE(stored.JudgeOfData(), nullptr);
}

}  // namespace
}  // namespace cleave
