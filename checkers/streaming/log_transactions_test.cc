// Tests of the checker log on transactions and consumer groups, in the files of Jepsen.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/promise.h"
#include "checkers/streaming/small_checkers.h"
#include "checkers/testing/verdict_of.h"
#include "harness/base/json_at.h"
#include "harness/history/reader.h"

namespace cleave {
namespace {

struct LogTransactions : testing::Test {
  void Event(int process, const std::string& type, const std::string& f, const std::string& value) {
    text += "{:process " + std::to_string(process) + " :type :" + type + " :f :" + f + " :value " +
            value + "}\n";
  }
  void Call(int process, const std::string& f, const std::string& asked,
            const std::string& type = "ok", const std::string& done = "") {
    Event(process, "invoke", f, asked);
    Event(process, type, f, done.empty() ? asked : done);
  }
  /// The message is its own offset.
  void Send(int log, int message) {
    const std::string send = "[[:send " + std::to_string(log) + " ", n = std::to_string(message);
    Call(9, "txn", send + n + "]]", "ok", send + "[" + n + " " + n + "]]]");
  }
  void Poll(int process, const std::string& logs, const std::string& type = "ok") {
    Call(process, "txn", "[[:poll]]", type, "[[:poll {" + logs + "}]]");
  }
  /// Log 1 has five messages, and the processes 1 to 3 are in the group.
  void BeginGroup() {
    for (int n = 0; n < 5; ++n) Send(1, n);
    Poll(8, "1 [[0 0] [1 1] [2 2] [3 3] [4 4]]");
    for (const int member : {1, 2, 3}) Call(member, "subscribe", "[1]");
  }
  CheckResult Result(const char* promise, const char* checker = "log") const {
    CheckOptions options;
    options.consistency_models = {promise};
    return RunChecker(*FindChecker(checker), ReadHistoryText(text, "history.edn"), options);
  }
  /// The anomalies in their order, with the consequences in brackets; or else the verdict.
  std::string Found(const char* promise = "linearizable") const {
    const CheckResult result = Result(promise);
    std::string names;
    for (const Anomaly& one : result.anomalies) {
      EXPECT_FALSE(AnomalyNamed(one.name).name.empty()) << one.name;
      names += At(one.detail, "needs").contains("follows") ? " (" + one.name + ")" : " " + one.name;
    }
    return names.empty() ? VerdictName(result.verdict) : names.substr(1);
  }

  const std::string two_sends = "[[:send 1 10] [:send 2 20]]";
  const std::string two_offsets = "[[:send 1 [0 10]] [:send 2 [0 20]]]";
  std::string text;
};

TEST_F(LogTransactions, OneOfUnknownOutcomeHasCommittedOnceAMessageOfItIsPolled) {
  Call(0, "txn", two_sends, "info", two_offsets);
  Send(2, 2);
  Poll(1, "2 [[2 2]]");
  EXPECT_EQ(Found(), "valid");
  Poll(1, "1 [[0 10]]");
  EXPECT_EQ(Found(), "torn-transaction (lost-write)");
}

TEST_F(LogTransactions, AMessageWithoutOffsetIsLostOnceASendAfterTheCommitIsPolled) {
  Call(0, "txn", two_sends, "info");
  Send(2, 1);
  Poll(1, "1 [[0 10]] 2 [[1 1]]");
  EXPECT_EQ(Found(), "unknown");
  Send(2, 5);
  Poll(1, "2 [[5 5]]");
  EXPECT_EQ(Found(), "torn-transaction (lost-write)");
}

TEST_F(LogTransactions, WhatAnInferredCommitHasPolledHasCommittedToo) {
  Call(0, "txn", two_sends, "info", two_offsets);
  Call(1, "txn", "[[:poll] [:send 2 21]]", "info", "[[:poll {1 [[0 10]]}] [:send 2 [1 21]]]");
  Poll(2, "2 [[1 21]]");
  EXPECT_EQ(Found(), "torn-transaction (lost-write)");
}

TEST_F(LogTransactions, AnAbortedOneIsTornIfOnlyAPartIsVisible) {
  Call(0, "txn", "[[:send 1 10] [:send 2 20] [:abort]]", "fail");
  Poll(1, "1 [[0 10]]");
  EXPECT_EQ(Found(), "G1a");
  Send(2, 2);
  Poll(1, "2 [[2 2]]");
  EXPECT_EQ(Found(), "torn-transaction (G1a)");
}

TEST_F(LogTransactions, OneThatWasToAbortNeverCommits) {
  Call(0, "txn", "[[:send 1 10] [:abort]]", "info");
  Poll(1, "1 [[0 10]]");
  EXPECT_EQ(Found(), "G1a");
}

TEST_F(LogTransactions, OneThatWasToAbortExcusesNoGap) {
  BeginGroup();
  Call(1, "txn", "[[:poll] [:abort]]", "info");
  Poll(2, "1 [[1 1]]");
  EXPECT_EQ(Found(kExactlyOnce), "never-consumed");
}

TEST_F(LogTransactions, APollMustBeRightWhateverBecomesOfItsTransaction) {
  for (const char* type : {"ok", "fail", "info"}) {
    for (const auto& [records, anomaly] : {std::pair("[1 12]", "inconsistent-offsets"),
                                           {"[5 13]", "G1a"},
                                           {"[5 14]", "unwritten"},
                                           {"[0 0] [2 2]", "int-poll-skip"},
                                           {"[1 1] [0 0]", "int-nonmonotonic-poll"}}) {
      text.clear();
      Call(6, "txn", "[[:send 1 12]]", "info");
      Call(7, "txn", "[[:send 1 13]]", "fail");
      BeginGroup();
      Poll(1, std::string("1 [") + records + "]", type);
      EXPECT_EQ(Found(), anomaly) << type;
    }
  }
}

TEST_F(LogTransactions, TheOffsetMinusOneIsUnknown) {
  Call(0, "txn", "[[:send 1 7] [:send 1 8]]", "ok", "[[:send 1 [-1 7]] [:send 1 [-1 8]]]");
  Poll(1, "1 [[0 7] [1 8]]");
  EXPECT_EQ(Found(), "valid");
}

TEST_F(LogTransactions, TheCopiesOfAResentMessageHaveTheirOwnPlaces) {
  Call(0, "txn", "[[:send 1 2]]", "info");
  Send(1, 1);
  Send(1, 2);
  Call(1, "subscribe", "[1]");
  Poll(1, "1 [[0 2] [1 1] [2 2]]");
  EXPECT_EQ(Found(kExactlyOnce), "valid");
  Poll(1, "1 [[2 2]]");
  EXPECT_EQ(Found(kExactlyOnce), "consumed-twice");
  Poll(2, "1 [[2 2] [1 1]]");
  EXPECT_EQ(Found(), "int-nonmonotonic-poll");
}

TEST_F(LogTransactions, ALogMayHaveATopicAndAPartitionAndTextsAsOffsets) {
  for (const std::string log : {R"(["t" 0])", R"({:topic "t" :partition 0})"}) {
    text.clear();
    const std::string send = "[[:send " + log;
    Call(0, "send", send + " 7]]", "ok", send + R"( ["9" 7]]])");
    Call(0, "send", send + " 8]]", "ok", send + R"( ["10" 8]]])");
    Call(1, "assign", "[" + log + R"( ["t" 1]])");
    Poll(1, log + R"( [["9" 7] [10 8]])");
    EXPECT_EQ(Found(), "valid") << Result("linearizable").reason;
    Call(1, "assign", "[" + log + "]");
    Poll(1, log + R"( [["9" 7]])");
    EXPECT_EQ(Found(), "nonmonotonic-poll");
  }
  EXPECT_EQ(VerdictOf("log", R"(p0: k.send(7)=["3",7] | p1: k.poll("0")=[["3",7]])"), "valid");
}

TEST_F(LogTransactions, APollMayWriteSuchANameOnlyAsJson) {
  Call(0, "txn", R"([[:send ["t" 0] 7]])");
  const std::string sent = text;
  Poll(1, R"("[\"t\", 0]" [[0 7]])");
  EXPECT_EQ(Found(), "valid");
  text = sent;
  Poll(1, R"("t-0" [[0 7]])");
  EXPECT_THAT(Result("linearizable").reason, testing::HasSubstr("the same name in both"));
}

TEST_F(LogTransactions, AnOffsetThatIsNoNumberIsRefused) {
  Poll(1, R"(1 [["17-0" 7]])");
  EXPECT_THAT(Result("linearizable").reason, testing::HasSubstr("a text of its digits"));
}

TEST_F(LogTransactions, TwoThatPollEachOtherAreACycle) {
  Event(0, "invoke", "txn", "[[:send 1 10] [:poll]]");
  Call(1, "txn", "[[:send 2 20] [:poll]]", "ok", "[[:send 2 [0 20]] [:poll {1 [[0 10]]}]]");
  Event(0, "ok", "txn", "[[:send 1 [0 10]] [:poll {2 [[0 20]]}]]");
  EXPECT_EQ(Found(), "G1c");
}

TEST_F(LogTransactions, RealTimeCanCloseACycle) {
  Event(0, "invoke", "txn", "[[:send 1 10] [:poll]]");
  Poll(1, "1 [[0 10]]");
  Send(2, 0);
  Event(0, "ok", "txn", "[[:send 1 [0 10]] [:poll {2 [[0 0]]}]]");
  EXPECT_EQ(Found(), "G1c-realtime");
}

TEST_F(LogTransactions, TheirSendsMayInterleave) {
  Event(0, "invoke", "txn", two_sends);
  Call(1, "txn", "[[:send 2 21] [:send 1 11]]", "ok", "[[:send 2 [0 21]] [:send 1 [1 11]]]");
  Event(0, "ok", "txn", "[[:send 1 [0 10]] [:send 2 [1 20]]]");
  Poll(2, "1 [[0 10] [1 11]] 2 [[0 21] [1 20]]");
  EXPECT_EQ(Found(), "valid");
}

TEST_F(LogTransactions, ARebalanceExcusesOnlyTheLogsThatItNames) {
  BeginGroup();
  const std::string twice = "[[:poll {1 [[0 0]]}] [:poll {1 [[0 0]]}]] :rebalance-log ";
  Call(1, "txn", "[[:poll] [:poll]]", "ok", twice + "({:type :revoked :keys [1]})");
  EXPECT_EQ(Found(), "valid");
  EXPECT_EQ(Found(kExactlyOnce), "consumed-twice");
  Call(2, "txn", "[[:poll] [:poll]]", "ok", twice + "({:type :revoked :keys [2]})");
  EXPECT_EQ(Found(), "int-nonmonotonic-poll");
}

TEST_F(LogTransactions, AnAssignmentMaySeekToTheBeginning) {
  BeginGroup();
  Call(8, "assign", "[1] :seek-to-beginning? true");
  Poll(8, "1 [[0 0]]");
  EXPECT_EQ(Found(), "valid");
}

TEST_F(LogTransactions, AfterAnAbortAConsumerMayGoBackOrGoOn) {
  BeginGroup();
  for (const int process : {4, 5, 6}) {
    Poll(process, "1 [[0 0]]");
    Poll(process, "1 [[1 1]]", "fail");
  }
  Poll(4, "1 [[1 1]]");
  Poll(5, "1 [[2 2]]");
  EXPECT_EQ(Found(), "valid");
  Poll(6, "1 [[3 3]]");
  EXPECT_EQ(Found(), "poll-skip");
}

TEST_F(LogTransactions, AGroupIsJudgedOnlyByItsPromise) {
  BeginGroup();
  Poll(1, "1 [[0 0]]");
  Poll(2, "1 [[0 0]]");
  Poll(2, "1 [[1 1]]", "fail");
  Poll(2, "1 [[2 2]]");
  EXPECT_EQ(Found(kExactlyOnce), "consumed-twice never-consumed");
  EXPECT_EQ(Found(kAtLeastOnce), "never-consumed");
  EXPECT_EQ(Found(), "valid");
  EXPECT_EQ(Result("linearizable").unchecked.size(), 1U);
}

TEST_F(LogTransactions, AGroupThatConsumesNothingProvesNothing) {
  BeginGroup();
  Poll(1, "");
  EXPECT_EQ(Found(kExactlyOnce), "unknown");
}

TEST_F(LogTransactions, OneWhoseMessageStaysAwayHasConsumedNothing) {
  BeginGroup();
  Call(1, "txn", "[[:poll] [:send 2 20]]", "info");
  Poll(2, "1 [[1 1]]");
  EXPECT_EQ(Found(kExactlyOnce), "valid");
  Send(2, 7);
  Poll(8, "2 [[7 7]]");
  EXPECT_EQ(Found(kExactlyOnce), "never-consumed");
}

TEST_F(LogTransactions, NorHasItConsumedWhatItsRecordedPollReturned) {
  BeginGroup();
  Call(1, "txn", "[[:poll] [:send 2 20]]", "info", "[[:poll {1 [[0 0]]}] [:send 2 20]]");
  Poll(2, "1 [[1 1]]");
  EXPECT_EQ(Found(kExactlyOnce), "valid");
  Send(2, 7);
  Poll(8, "2 [[7 7]]");
  EXPECT_EQ(Found(kExactlyOnce), "never-consumed");
}

TEST_F(LogTransactions, OneCannotHaveConsumedWhatWasSentAfterItsCommit) {
  for (const int member : {1, 2}) Call(member, "subscribe", "[1]");
  Call(1, "txn", "[[:poll] [:send 2 20]]", "info");
  Poll(8, "2 [[0 20]]");
  BeginGroup();
  Poll(2, "1 [[1 1]]");
  EXPECT_EQ(Found(kExactlyOnce), "never-consumed");
}

TEST_F(LogTransactions, TheirPollsAreReads) {
  BeginGroup();
  Send(1, 5);
  EXPECT_EQ(Result("linearizable", "vacuous").verdict, Verdict::kValid);
}

TEST_F(LogTransactions, ATruncationExplainsItsSymptomsAndNothingElse) {
  Send(1, 0);
  Call(9, "txn", "[[:send 1 7]]", "ok", "[[:send 1 [0 7]]]");
  Send(1, 1);
  Send(2, 0);
  Poll(1, "1 [[0 7] [1 1]] 2 [[0 0]]");
  Poll(2, "2 [[1 0]]");
  EXPECT_EQ(Found(), "lost-write duplicate (inconsistent-offsets) (nonmonotonic-send)");
}

TEST_F(LogTransactions, PollsFromAnOffsetReadTheSameLogs) {
  const std::string sends =
      R"(p0: txn([["send","k",5],["send","k",6]])=[["send","k",[0,5]],["send","k",[1,6]]])"
      R"(| nemesis: info phase {"phase":"final"} | p1: k.poll(0)=)";
  EXPECT_EQ(VerdictOf("log", sends + "[[0,5],[1,6]]"), "valid");
  EXPECT_EQ(VerdictOf("log", sends + "[[1,6]]"), "torn-transaction");
  EXPECT_EQ(SendsOfLostMessages(ParseNotation(sends + "[[1,6]]")), std::vector<uint32_t>{0});
  EXPECT_EQ(SendsOfLostMessages(ParseNotation(sends + "[[0,5]]")), std::nullopt);
}

}  // namespace
}  // namespace cleave
