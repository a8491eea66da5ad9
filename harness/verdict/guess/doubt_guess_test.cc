// The verdicts of guessed models on the histories of Jepsen's tests.
#include "harness/verdict/guess/doubt_guess.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "harness/verdict/guess/guess_model.h"

namespace cleave {
namespace {

/// "MODEL VERDICT".
std::string GuessedVerdict(const std::string& notation) {
  const History history = ParseNotation(notation);
  CheckResult result = RunChecker(*FindChecker(GuessModel(history)), history, {});
  DoubtIfWronglyGuessed(history, {}, &result);
  return result.checker + " " + VerdictName(result.verdict);
}

TEST(DoubtGuess, TestsThatShareFunctionsAreToldApartByTheirValues) {
  const std::pair<const char*, const char*> cases[] = {
      {R"(p0: write(3) ok | p1: read(3)=[3,[null,"3_0"]])", "sequential valid"},
      {R"(p0: write(3) ok | p1: read(3)=[3,["3_1",null]])", "sequential invalid"},
      {R"(p0: add(0)={"val":1,"sts":5} | p1: read()=[{"val":1,"sts":5}])", "monotonic valid"},
      {R"(p0: wx1 ok | p1: read([["r","x",null]])=[["r","x",1]])", "rw-register valid"},
      {R"(p0: ax1 ok | p1: read([["r","x",null]])=[["r","x",[1]]])", "append valid"},
      {R"(p0: write([["w",1,1],["w",2,1]]) ok | p1: read([["r",1,null]])=[["r",1,1]])",
       "multi-register valid"},
      {R"(p0: acquire()={"fence":9} | p0: release() ok | p1: acquire()={"fence":4})",
       "fenced-mutex invalid"},
      {"p0: read-init()=0 | p0: w1 ok | p0: r=1", "causal valid"}};
  for (const auto& [history, verdict] : cases)
    EXPECT_EQ(GuessedVerdict(history), verdict) << history;
}

TEST(DoubtGuess, ACorrectHistoryOfAnotherTestIsNotInvalid) {
  const std::pair<const char*, const char*> cases[] = {
      {"p0: w1 ok | p0: w2 ok | p1: r=[1,2]", "linearizable unknown"},  // comments
      {R"(p0: w1 ok | p1: read()={"value":1,"version":2})", "linearizable unknown"},
      {"p0: write([1,5]) ok | p0: write([2,6]) ok | p1: read(1)=[1,5]", "linearizable unknown"},
      {"p0: a1 ok | p1: r=[[1,100,0]]", "set unknown"},
      {"p0: add()=1 | p1: r=[1]", "set unknown"},
      {"p0: enqueue(1) ok | p1: dequeue()=1 | p1: dequeue()=empty", "queue unknown"},
      {R"(p0: read()={"a":1} | p0: read()={"a":2})", "bank unknown"},
      {"p0: acquire() ok | p0: acquire() ok | p0: release() ok", "mutex unknown"}};
  for (const auto& [history, verdict] : cases)
    EXPECT_EQ(GuessedVerdict(history), verdict) << history;
}

TEST(DoubtGuess, AViolationInAHistoryOfTheModelsShapeStays) {
  const std::pair<const char*, const char*> cases[] = {
      {"p0: w1 ok | p1: r=7", "linearizable invalid"},
      {"p0: w1 ok | p1: r=0", "linearizable invalid"},
      {"p0: write([1,5]) ok | p0: write([2,6]) ok | p1: r=[1,5]", "linearizable invalid"},
      {"p0: a1 ok | p0: a2 ok | p1: r=[2]", "set invalid"},
      {"p0: acquire() ok | p1: acquire() ok", "mutex invalid"}};
  for (const auto& [history, verdict] : cases)
    EXPECT_EQ(GuessedVerdict(history), verdict) << history;
}

TEST(DoubtGuess, TransactionsInPairsAreOnIndependentKeys) {
  EXPECT_TRUE(LooksIndependent(ParseNotation(R"(p0: read([7,[["r",0,null]]])=[7,[["r",0,1]]])")));
  EXPECT_FALSE(LooksIndependent(ParseNotation("p0: wx1wy2 ok")));
}

}  // namespace
}  // namespace cleave
