// Tests which operations count as reads, which answers as nonsense, and what is recorded then.
#include "harness/run/clients/answers.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(IsReadTest, ReadsAreReadsGetsAndTransactionsThatOnlyRead) {
  EXPECT_TRUE(IsRead("read", nullptr));
  EXPECT_TRUE(IsRead("get", nullptr));
  EXPECT_TRUE(IsRead("txn", ParseJson(R"([["r","x",null],["r","y",null]])")));
  EXPECT_FALSE(IsRead("txn", ParseJson(R"([["r","x",null],["append","y",1]])")));
  EXPECT_FALSE(IsRead("txn", ParseJson(R"([[1]])")));
  EXPECT_FALSE(IsRead("dequeue", nullptr));
}

Completion Nested(int depth) {
  Completion completion;
  completion.value = Json::array();
  for (int i = 1; i < depth; ++i) {
    Json outer = Json::array();
    outer.push_back(1);
    outer.push_back(std::move(completion.value));
    completion.value = std::move(outer);
  }
  return completion;
}

TEST(IsNonsenseTest, AnswersNestedMoreThan64DeepAreNonsense) {
  EXPECT_FALSE(IsNonsense(Completion{}));
  EXPECT_FALSE(IsNonsense(Nested(64)));
  EXPECT_TRUE(IsNonsense(Nested(65)));
}

TEST(IsNonsenseTest, DoesNotOverflowTheStackItProtects) {
  EXPECT_TRUE(IsNonsense(Nested(100'000)));
}

TEST(IsNonsenseTest, TheObservedStateIsCheckedToo) {
  Completion completion;
  completion.observed = Nested(65).value;
  EXPECT_TRUE(IsNonsense(completion));
}

TEST(DecideTest, AnUnknownOutcomeOfAReadBecomesAFailure) {
  const Json reads = Json::array({{"r", "x", nullptr}}), writes = Json::array({{"w", "x", 1}});
  EXPECT_EQ(Decide("read", nullptr, Unanswered("lost")).outcome, Outcome::kFail);
  EXPECT_EQ(Decide("txn", reads, Unanswered("lost")).outcome, Outcome::kFail);
  EXPECT_EQ(Decide("txn", writes, Unanswered("lost")).outcome, Outcome::kInfo);
}

TEST(DecideTest, NonsenseLeavesAWriteUnknownWhateverTheClientSays) {
  Completion completion = Nested(65);
  completion.outcome = Outcome::kFail;
  const Completion decided = Decide("write", 1, completion);
  EXPECT_EQ(decided.outcome, Outcome::kInfo);
  EXPECT_EQ(decided.error, "nonsense");
}

TEST(ThrownTest, AStoreErrorNamesTheErrorAndIsAFailureOnlyIfItIsDefinite) {
  for (const bool definite : {false, true}) {
    const auto error = std::make_exception_ptr(StoreError("no-leader", "none leads", definite));
    const Completion completion = Thrown(error);
    EXPECT_EQ(completion.outcome, definite ? Outcome::kFail : Outcome::kInfo);
    EXPECT_EQ(completion.error, "no-leader");
    EXPECT_EQ(completion.text, "none leads");
  }
}

}  // namespace
}  // namespace cleave
