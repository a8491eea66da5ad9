// Tests that the verifier accepts the witness of every valid verdict and refuses wrong orders.
#include "checkers/witness.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <sstream>

#include "checkers/checker.h"
#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using ::testing::HasSubstr;

/// Why the verifier refuses this order (of indices) of one register; "" if it accepts it.
std::string Refusal(std::string_view notation, std::vector<uint32_t> order) {
  const History history = ParseNotation(notation);
  return Verify(history, {{"cas-register", kNoKey, std::move(order)}}, {}).value_or("");
}

TEST(Verify, AcceptsAnOrderThatExplainsEverything) {
  EXPECT_EQ(Refusal("p0: w1 | p1: r=1 | p0: ok", {0, 1}), "");
}

TEST(Verify, RefusesAWrongAnswer) {
  EXPECT_THAT(Refusal("p0: w1 | p1: r=1 | p0: ok", {1, 0}), HasSubstr("cannot happen"));
}

TEST(Verify, RefusesAnOrderThatContradictsRealTime) {
  EXPECT_THAT(Refusal("p0: w1 ok | p0: w2 ok", {1, 0}), HasSubstr("had returned before"));
}

TEST(Verify, RefusesAnOrderThatLacksAnOkOperation) {
  EXPECT_THAT(Refusal("p0: w1 ok | p0: w2 ok", {0}), HasSubstr("in no order"));
}

TEST(Verify, RefusesAnOperationThatIsThereTwiceOrFailed) {
  EXPECT_THAT(Refusal("p0: w1 ok", {0, 0}), HasSubstr("twice"));
  EXPECT_THAT(Refusal("p0: w1 fail", {0}), HasSubstr("failed"));
}

TEST(Verify, RefusesAnOrderThatMixesKeys) {
  EXPECT_THAT(Refusal("p0: x.w1 ok", {0}), HasSubstr("another object"));
}

TEST(Verify, ACrashedOperationMayBeLeftOut) {
  EXPECT_EQ(Refusal("p0: w1 info", {}), "");
  EXPECT_EQ(Refusal("p0: w1 info", {0}), "");
}

TEST(Witness, AFileIsReadAsItWasWritten) {
  const History history = ParseNotation("p0: x.w1 ok | p1: y.w2 ok | p0: x.r=1");
  std::stringstream file;
  WriteWitnesses(file, history, {{"cas-register", 0, {0, 2}}, {"cas-register", 1, {1}}});
  EXPECT_EQ(file.str(),
            "{\"model\":\"cas-register\",\"key\":\"x\",\"order\":[0,4]}\n"
            "{\"model\":\"cas-register\",\"key\":\"y\",\"order\":[2]}\n");
  const auto read = ReadWitnesses(file, history);
  ASSERT_EQ(read.size(), 2u);
  EXPECT_EQ(read[0].order, (std::vector<uint32_t>{0, 2}));
  EXPECT_EQ(Verify(history, read, {}), std::nullopt);
}

TEST(Witness, AMalformedFileIsRefused) {
  const History history = ParseNotation("p0: w1 ok");
  for (const char* text : {"nonsense", "{}", "{\"model\":\"m\",\"key\":null,\"order\":[1]}",
                           "{\"model\":\"m\",\"key\":\"z\",\"order\":[]}"}) {
    std::stringstream file(text);
    EXPECT_THROW(ReadWitnesses(file, history), std::invalid_argument) << text;
  }
}

/// The same for an object of any model.
std::string RefusalOf(std::string_view model, std::string_view notation,
                      std::vector<uint32_t> order) {
  const History history = ParseNotation(notation);
  return Verify(history, {{std::string(model), kNoKey, std::move(order)}}, {}).value_or("");
}

TEST(Verify, RefusesAModelThatItDoesNotKnow) {
  EXPECT_THAT(RefusalOf("magic", "p0: w1 ok", {0}), HasSubstr("cannot happen"));
}

TEST(Verify, ADequeueOfUnknownAnswerTakesOnlyAnElementThatIsThere) {
  const char* text = "p0: dequeue() | p1: enqueue(1) ok | p1: dequeue()=nil";
  EXPECT_THAT(RefusalOf("unordered-queue", text, {0, 1, 2}), HasSubstr("cannot happen"));
  EXPECT_EQ(RefusalOf("unordered-queue", text, {1, 0, 2}), "");
}

TEST(Verify, APriorityQueueGivesTheSmallestFirstAndNumbersBeforeWords) {
  const char* text =
      "p0: enqueue(10) ok | p0: enqueue(a) ok | p0: enqueue(9) ok | p0: dequeue()=9 | "
      "p0: dequeue()=10 | p0: dequeue()=a | p0: dequeue()=nil";
  EXPECT_EQ(RefusalOf("priority-queue", text, {0, 1, 2, 3, 4, 5, 6}), "");
  EXPECT_THAT(RefusalOf("priority-queue", "p0: enqueue(2) | p1: enqueue(1) ok | p1: dequeue()=2",
                        {0, 1, 2}),
              HasSubstr("cannot happen"));
}

TEST(Verify, ReadsTheInitialValueOfARegisterThatNobodyWrote) {
  EXPECT_EQ(RefusalOf("multi-register", "p0: read()={\"x\":null}", {0}), "");
  EXPECT_THAT(RefusalOf("multi-register", "p0: read()={\"x\":1}", {0}), HasSubstr("cannot happen"));
}

/// The checker's verdict. If it is valid, the verifier must accept the witness.
Verdict VerifiedVerdict(std::string_view checker, std::string_view notation) {
  const History history = ParseNotation(notation);
  std::vector<Witness> witnesses;
  CheckOptions options;
  options.witnesses = &witnesses;
  const CheckResult result = RunChecker(*FindChecker(checker), history, options);
  const bool valid = result.verdict == Verdict::kValid;
  EXPECT_TRUE(!valid || Verify(history, witnesses, {}) == std::nullopt);
  return result.verdict;
}

TEST(Witness, AFailedDequeueThatObservedNullFoundTheQueueEmpty) {
  EXPECT_EQ(
      VerifiedVerdict("fifo-queue", "p0: dequeue() saw=nil | p0: enqueue(1) ok | p0: dequeue()=1"),
      Verdict::kValid);
}

TEST(Witness, AFailedAcquireOfAnOwnersLockMeansThatItWasHeld) {
  EXPECT_EQ(VerifiedVerdict("owner-mutex",
                            "p0: acquire() ok | p1: acquire() mismatch | p0: release() ok"),
            Verdict::kValid);
  EXPECT_EQ(VerifiedVerdict("owner-mutex", "p0: acquire() mismatch"), Verdict::kInvalid);
}

TEST(Witness, AWriteOfSeveralRegistersMayReturnNull) {
  EXPECT_EQ(VerifiedVerdict("multi-register", "p0: write({\"x\":1})=nil | p0: read()={\"x\":1}"),
            Verdict::kValid);
}

TEST(Witness, TheVerifierAcceptsTheWitnessOfEveryValidRegister) {
  TestRandom random(7);
  uint64_t valid = 0;
  for (uint64_t i = 0; i < Scaled(20'000); ++i) {
    RandomRegisterOptions shape;
    shape.operations = 2 + random.Below(9);
    shape.unique = random.Below(2) == 0;
    shape.spoilt = random.Below(2);
    const History history = RandomRegisterHistory(&random, shape);
    std::vector<Witness> witnesses;
    CheckOptions options;
    options.witnesses = &witnesses;
    if (RunChecker(*FindChecker("linearizable"), history, options).verdict != Verdict::kValid) {
      continue;
    }
    ++valid;
    const auto refused = Verify(history, witnesses, {});
    ASSERT_EQ(refused, std::nullopt) << i;
  }
  EXPECT_GT(valid, Scaled(5'000));
}

TEST(Verify, MalformedCasAndTransactionsDoNotCrash) {
  EXPECT_THAT(Refusal("p0: cas(5)=5", {0}), HasSubstr("cannot happen"));
  const History history = ParseNotation("p0: txn([1,[2,3]])=[1,[2,3]]");
  EXPECT_EQ(Verify(history, {{"multi-register", kNoKey, {0}}}, {}), std::nullopt);
  EXPECT_EQ(RunChecker(*FindChecker("multi-register"), history, {}).verdict, Verdict::kUnknown);
}

TEST(Witness, RefusesAFileThatIsNestedTooDeeply) {
  const History history = ParseNotation("p0: w1 ok");
  std::stringstream file("{\"model\":\"m\",\"key\":" + std::string(1'000'000, '['));
  EXPECT_THROW(ReadWitnesses(file, history), std::invalid_argument);
  const std::string deep(1'000'000, '[');
  std::string whole = "{\"model\":\"m\",\"order\":[],\"key\":" + deep;
  whole += std::string(deep.size(), ']') + "}";
  std::stringstream closed(whole);
  EXPECT_THROW(ReadWitnesses(closed, history), std::invalid_argument);
}

TEST(Verify, ANullThatComesOutOfAnUnorderedQueueMayHaveBeenInside) {
  const History history =
      ParseNotation("p0: enqueue(nil) ok | p1: dequeue()=nil | p1: dequeue()=nil");
  EXPECT_EQ(Verify(history, {{"unordered-queue", kNoKey, {0, 1, 2}}}, {}), std::nullopt);
}

TEST(Verify, AFailedPutThatObservedTheStringChangesNothing) {
  const History history =
      ParseNotation("p0: put(\"a\") ok | p1: put(\"b\") saw=\"a\" | p0: get()=\"a\"");
  EXPECT_EQ(Verify(history, {{"kv-append", kNoKey, {0, 1, 2}}}, {}), std::nullopt);
}

}  // namespace
}  // namespace cleave
