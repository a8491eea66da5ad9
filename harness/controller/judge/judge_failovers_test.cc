// Which losses --max-rpo accepts.
#include "harness/controller/judge/judge_failovers.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

/// The verdict on the failovers of a run in which n1 acknowledges the element 2, which gets lost.
/// After `pause`, n1 is killed, and `successor` leads.
Verdict VerdictOnLoss(const std::string& limit, const std::string& pause,
                      const std::string& successor) {
  const std::string kill = R"(-kill {"nodes":["n1"]})";
  const std::vector<std::string> lines = {R"(nemesis: info leader {"node":"n1"})",
                                          "p0@n1: a1 ok",
                                          "p0@n1: a2 ok",
                                          "+" + pause,
                                          "p0@n1: a3 ok",
                                          "nemesis: invoke start" + kill,
                                          "nemesis: info start" + kill,
                                          "+2000ms",
                                          R"(nemesis: info leader {"node":")" + successor + "\"}",
                                          "p0@" + successor + ": a4 ok",
                                          "nemesis: invoke stop" + kill,
                                          "nemesis: info stop" + kill,
                                          R"(nemesis: info phase {"phase":"heal"})",
                                          R"(nemesis: info phase {"phase":"final"})",
                                          "p0@" + successor + ": r=[1,3,4]"};
  std::string text;
  for (const std::string& line : lines) text.append(line).append("\n");
  TestRecord test;
  test.options.max_rpo = limit;
  Judgement judgement;
  judgement.verdict = judgement.results.emplace_back().verdict = Verdict::kInvalid;
  const RecordedRun run = {"", ParseNotation(text), test, Json()};
  return JudgeFailovers({run, test, Judges(), judgement}).value_or(CheckResult()).verdict;
}

TEST(LossLimit, ATimeCountsFromTheOldestLostWriteToTheFailover) {
  EXPECT_EQ(VerdictOnLoss("5s", "1000ms", "n2"), Verdict::kValid);
  EXPECT_EQ(VerdictOnLoss("5s", "60000ms", "n2"), Verdict::kInvalid);
}

TEST(LossLimit, ANumberCountsTheLostWrites) {
  EXPECT_EQ(VerdictOnLoss("1", "1000ms", "n2"), Verdict::kValid);
  EXPECT_EQ(VerdictOnLoss("0", "1000ms", "n2"), Verdict::kInvalid);
}

TEST(LossLimit, ALossWithoutAFailoverIsNotAccepted) {
  EXPECT_EQ(VerdictOnLoss("100", "1000ms", "n1"), Verdict::kInvalid);
}

}  // namespace
}  // namespace cleave
