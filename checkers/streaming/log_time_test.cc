// Tests of the checker log against real time, and of its final polls.
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

TEST(LogTime, APollCannotReturnARecordBeforeItsSendIsCalled) {
  EXPECT_EQ(VerdictOf("log", "p1: k.poll(0)=[[0,5]] | p0: k.send(5)=[0,5]"), "future-read");
  EXPECT_EQ(VerdictOf("log", "p1: k.poll(0) | p0: k.send(5)=[0,5] | p1: =[[0,5]]"), "valid");
}

TEST(LogTime, OnlyALinearizableLogOrdersSendsByRealTime) {
  const std::string history = "p0: k.send(5)=[1,5] | p1: k.send(6)=[0,6] | p2: k.poll(0)=[[0,6]]";
  EXPECT_EQ(VerdictOf("log", history), "reordered-send");
  CheckOptions options;
  for (const char* level : {"serializable", "at-least-once"}) {
    options.consistency_models = {level};
    EXPECT_EQ(VerdictOf("log", history, options), "valid");
  }
}

TEST(LogTime, ACrashedSendMayLandAfterTheNextSendOfItsProcess) {
  EXPECT_EQ(
      VerdictOf("log", "p0: k.send(5) info | p0: k.send(6)=[0,6] | p1: k.poll(0)=[[0,6],[1,5]]"),
      "valid");
}

struct LogTail : testing::Test {
  const std::string sends =
      R"(p0: send([["send",1,7]])=[["send",1,[0,7]]])"
      R"(| p0: send([["send",1,8]])=[["send",1,[1,8]]])";
  const std::string crash = "| p0: crash() info", assign = "| p5: assign([1]) ok";
  const std::string first = R"(| p5: poll([["poll"]])=[["poll",{"1":[[0,7]]}]])";
  const std::string second = R"(| p5: poll([["poll"]])=[["poll",{"1":[[1,8]]}]])";
  const std::string empty = R"(| p5: poll([["poll"]])=[["poll",{}]])";

  std::string After(const std::string& polls) const { return VerdictOf("log", sends + polls); }
};

TEST_F(LogTail, IsLostIfTheFinalPollsWaitForItInVain) {
  EXPECT_EQ(After(crash + assign + first + empty + empty), "lost-write");
  EXPECT_EQ(After(assign + first + empty + "| +20000ms" + empty), "lost-write");
  EXPECT_EQ(After(first + crash + assign + empty + empty), "lost-write");
}

TEST_F(LogTail, IsUnknownAfterAShortWait) {
  EXPECT_EQ(After(crash + assign + first + empty), "unknown");
  EXPECT_EQ(After(assign + first + empty + empty), "unknown");
}

TEST_F(LogTail, IsNotLostIfConsumersHadNotCaughtUp) {
  EXPECT_EQ(After(crash + assign + empty + empty + first), "unknown");
  EXPECT_EQ(After(crash + assign + first + empty + empty + second), "valid");
  EXPECT_EQ(After(first + empty + empty), "unknown");
  EXPECT_EQ(VerdictOf("log", assign + "|" + sends + first + empty + empty), "unknown");
}

TEST_F(LogTail, IsUnknownIfNobodyLookedThere) {
  const std::string wait = empty + "| +20000ms" + empty;
  EXPECT_EQ(After(first + crash + "| p5: assign([2]) ok" + wait), "unknown");
  EXPECT_EQ(After(crash + "| p5: subscribe([1]) ok" + first + wait), "unknown");
  EXPECT_EQ(After(first + assign + wait), "unknown");  // it may have begun at the end
}

TEST_F(LogTail, IsUnknownIfTheFinalPollsReturnOnlyAnotherLog) {
  const std::string other = R"(| p0: send([["send",2,9]])=[["send",2,[0,9]]])";
  const std::string polls = "| p5: assign([1,2]) ok" + first + second + empty;
  EXPECT_EQ(After(polls), "valid");
  EXPECT_TRUE(ResultOf("log", sends + other + polls).reason.starts_with("no poll returned 9 of"));
}

TEST(LogTime, TheLastWritesOfARunNeedNoPoll) {
  const std::string run =
      R"(p0: k.send(5)=[0,5] | nemesis: info phase {"phase":"final"} | p1: k.poll(0)=[[0,5]])";
  EXPECT_EQ(VerdictOf("log", run + "| p0: k.send(6)=[1,6]"), "valid");
  EXPECT_EQ(VerdictOf("log", "p0: j.send(4)=[0,4] |" + run), "unknown");
}

}  // namespace
}  // namespace cleave
