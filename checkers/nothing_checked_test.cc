// Tests that a history passes only if something observed the store.
#include "checkers/nothing_checked.h"

#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

std::string VerdictAfterDoubt(std::string_view checker, std::string_view notation) {
  CheckResult result = ResultOf(checker, notation);
  EXPECT_EQ(result.verdict, Verdict::kValid) << notation;
  DoubtIfNothingWasChecked(ParseNotation(notation), &result);
  return VerdictName(result.verdict);
}

TEST(NothingChecked, BlindWritesAloneAreNoPass) {
  EXPECT_EQ(VerdictAfterDoubt("linearizable", "p0: w1 ok | p0: r fail | p1: c1>2 info"), "unknown");
  EXPECT_EQ(VerdictAfterDoubt("kv-append", "p0: append(a) ok | p0: get() info"), "unknown");
  EXPECT_EQ(VerdictAfterDoubt("stack", "p0: push(1) ok"), "unknown");
}

TEST(NothingChecked, AnyAnswerThatDependsOnTheStateCounts) {
  for (const std::string op : {"r=1", "c1>2 ok", "c2>3 mismatch", "delete()=1"}) {
    EXPECT_EQ(VerdictAfterDoubt("linearizable", "p0: w1 ok | p0: " + op), "valid") << op;
  }
  EXPECT_EQ(VerdictAfterDoubt("mutex", "p0: acquire() ok"), "valid");
}

}  // namespace
}  // namespace cleave
