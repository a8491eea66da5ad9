// Tests of what the explanations of all checkers have in common.
#include "checkers/findings.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"
#include "harness/history/verdict_words.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

struct Wrong {
  const char* checker;
  const char* history;
};

// The head of a report said "process 1's dequeue (event 15) returned 2, which had come out before,
// the last time in process 1's dequeue (event 13)".
TEST(Findings, TheFirstLineSaysWhatHappenedWithoutProcessesAndEvents) {
  constexpr Wrong kWrong[] = {
      {"bank", R"(p0: r={"0":10,"1":5} | p0: r={"0":10,"1":8})"},
      {"bank", R"(p0: r={"0":10,"1":5} | p0: r={"0":-1,"1":16})"},
      {"queue", "p0: enqueue(1) ok | p1: dequeue()=1 | p1: dequeue()=1"},
      {"queue", "p0: enqueue(1) ok | p1: dequeue()=2"},
      {"total-queue", "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1 | p1: drain()=[]"},
      {"long-fork", R"(p2: txn([["r","x",1],["r","y",null]]) ok
                       p3: txn([["r","x",null],["r","y",1]]) ok)"},
      {"comments", "p0: w1 ok | p1: w2 ok | p2: r=[2]"},
      {"sequential", R"(p0: w5 ok | p1: read(5)=[5,["5_2",null,"5_0"]])"},
      {"counter", "p0: a1 ok | p1: a2 ok | p2: r=2"},
      {"set", "p0: a1 ok | p0: a2 ok | p1: r=[2]"},
      {"rw-register", R"(p0: txn([["r","x",3]]) ok)"},
      {"rw-register", R"(p0: txn([["w","x",3]]) fail | p1: txn([["r","x",3]]) ok)"},
      {"append", R"(p0: txn([["r","x",[3]]]) ok)"},
      {"append", R"(p0: txn([["append","x",3]]) fail | p1: txn([["r","x",[3]]]) ok)"}};
  for (const auto& [checker, history] : kWrong) {
    const CheckResult result = ResultOf(checker, history);
    ASSERT_FALSE(result.anomalies.empty()) << checker << ": " << history;
    const std::string& explanation = result.anomalies[0].explanation;
    EXPECT_THAT(WhatHappened(explanation), Not(HasSubstr("process"))) << checker;
    EXPECT_THAT(WhatHappened(explanation), Not(HasSubstr("(event"))) << checker;
    for (const std::string& line : {WhatHappened(explanation), WhyItIsWrong(explanation)}) {
      ASSERT_FALSE(line.empty()) << checker << ": " << explanation;
      EXPECT_FALSE(std::islower(static_cast<unsigned char>(line[0]))) << explanation;
    }
  }
}

TEST(Findings, AValueThatCannotBeReadErasesNoAnomaly) {
  const History history;
  const auto judge = [&](int anomalies) {
    return Judged("any", history, {}, [&](Findings* findings) -> Shown {
      findings->CountMore("lost", anomalies);
      throw std::invalid_argument("event 7 has no number");
    });
  };
  EXPECT_EQ(judge(1).verdict, Verdict::kInvalid);
  EXPECT_EQ(judge(1).reason, "1 lost; besides, event 7 has no number");
  EXPECT_THROW(judge(0), std::invalid_argument);
}

}  // namespace
}  // namespace cleave
