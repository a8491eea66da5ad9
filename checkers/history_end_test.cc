// Tests how the eventual checkers judge the final phase of a run.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/run/final_table.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

const std::string kThenFinal = R"( | +6000ms | nemesis: info phase {"phase":"final"} | )";
const std::string kThenDue = " | nemesis: info convergence-due {} | ";

CheckOptions ConvergingAt(const char* model) {
  CheckOptions options;
  options.consistency_models = {model};
  return options;
}

TEST(HistoryEnd, JudgesRegistersSetsAndCountersAlike) {
  const struct {
    std::string checker, write, right, behind, anomaly;
  } types[] = {{"eventual-register", "w1", "1", "nil", "diverged"},
               {"eventual-set", "a1", "[1]", "[]", "diverged"},
               {"eventual-counter", "a1", "1", "nil", "wrong-final-read"}};
  for (const auto& type : types) {
    const std::string start = "p0@a: k." + type.write + " ok | p0@a: j." + type.write + " ok" +
                              kThenFinal + "p0@a: j.r=" + type.right;
    const std::string right = " | p0@a: k.r=" + type.right, behind = " | p0@a: k.r=" + type.behind;
    const std::string caught_up = R"( | nemesis: info caught-up {"keys":["k"]})";
    const std::string other = R"( | nemesis: info caught-up {"keys":["j"]})";
    const std::pair<std::string, std::string> ends[] = {
        {behind + kThenDue + right, "valid"},
        {kThenDue + behind + right, type.anomaly},
        {kThenDue + right + behind + other, type.anomaly},
        {kThenDue + right + behind + caught_up, "stalled"},
        {behind + caught_up, "stalled"},
        {" | p0@a: k.r fail", "unknown"}};
    for (const auto& [end, verdict] : ends) {
      for (const char* model : {"eventual", "convergent"}) {
        EXPECT_EQ(VerdictOf(type.checker, start + end, ConvergingAt(model)), verdict)
            << start << end;
      }
    }
    const CheckResult sample = ResultOf(type.checker, start, ConvergingAt("eventual"));
    EXPECT_EQ(sample.verdict, Verdict::kValid);
    ASSERT_EQ(sample.unchecked.size(), 1U);
    EXPECT_EQ(sample.unchecked[0].Words(), "1 of 2 written keys (no final read was sent)");
  }
}

TEST(HistoryEnd, AKeyThatCaughtUpIsNotLost) {
  const std::string run = "p0: k.w1 ok" + kThenFinal + "p0: k.r=nil";
  const auto loses = [](const std::string& text) {
    return FinalTable(ParseNotation(text), {}, {}).LostKeys().has_value();
  };
  EXPECT_TRUE(loses(run));
  EXPECT_FALSE(loses(run + R"( | nemesis: info caught-up {"keys":["k"]})"));
}

TEST(HistoryEnd, AReplacedValueNamesItsCausesAndTheModelThatAllowsIt) {
  const std::string run = "p0@a: w1 ok | p1@b: r=1 | p1@b: w2 ok" + kThenFinal + "p0@a: r=1";
  const CheckResult result = ResultOf("eventual-register", run, ConvergingAt("eventual"));
  EXPECT_EQ(result.anomalies.at(0).name, "lost-write");
  EXPECT_THAT(result.anomalies.at(0).explanation,
              testing::ContainsRegex("skewed clocks.*coordinator.*--consistency convergent"));
  EXPECT_EQ(VerdictOf("eventual-register", run, ConvergingAt("convergent")), "valid");
}

}  // namespace
}  // namespace cleave
