// Tests of the checker bank. Each test states one fact.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Bank, TransfersKeepTheSum) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":10,"1":5}
                                 p1: transfer({"from":0,"to":1,"amount":3}) ok
                                 p0: r={"0":7,"1":8})"),
            "valid");
}

TEST(Bank, AReadWithAnotherSumIsWrong) {
  const CheckResult result = ResultOf("bank", R"(p0: r={"0":10,"1":5} | p0: r={"0":10,"1":8})");
  EXPECT_EQ(result.anomalies.at(0).name, "wrong-total");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(0, 1));
  EXPECT_THAT(result.anomalies[0].explanation, HasSubstr("comes to 18"));
  EXPECT_EQ(result.anomalies[0].detail["expected"], 15);
}

TEST(Bank, WithoutAGivenTotalNeitherReadIsCalledTheWrongOne) {
  const CheckResult result = ResultOf("bank", R"(p0: r={"0":10,"1":5} | p0: r={"0":10,"1":8})");
  EXPECT_THAT(result.anomalies.at(0).explanation, HasSubstr("came to 18, and another one to 15."));
}

TEST(Bank, TheTotalCanBeAnOption) {
  CheckOptions options;
  options.bank_total = 20;
  const CheckResult result = ResultOf("bank", R"(p0: r={"0":10,"1":5})", options);
  EXPECT_EQ(result.anomalies.at(0).name, "wrong-total");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(0));
}

TEST(Bank, ABalanceBelowZeroIsWrongUnlessAllowed) {
  constexpr const char* kDebt = R"(p0: r={"0":10,"1":5} | p0: r={"0":-1,"1":16})";
  EXPECT_EQ(VerdictOf("bank", kDebt), "negative-value");
  CheckOptions options;
  options.negative_balances = true;
  EXPECT_EQ(VerdictOf("bank", kDebt, options), "valid");
}

TEST(Bank, AnAccountThatNobodyNamesIsUnexpected) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":10,"1":5} | p0: r={"0":10,"1":4,"7":1})"),
            "unexpected-key");
}

TEST(Bank, AnAccountThatTransfersNameIsKnown) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":10}
                                 p1: transfer({"from":0,"to":7,"amount":1}) ok
                                 p0: r={"0":9,"7":1})"),
            "valid");
}

TEST(Bank, AnAccountWithoutABalanceIsNil) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":10,"1":null})"), "nil-balance");
}

TEST(Bank, TransactionsThatReadAllAccountsAreReads) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: txn([["r",0,10],["r",1,5]]) ok
                                 p0: txn([["r",1,6],["r",0,10]]) ok)"),
            "wrong-total");
}

TEST(Bank, ATransactionThatReadsSomeAccountsHasNoTotal) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: txn([["r",0,10]]) ok
                                 p0: txn([["r",1,6],["r",0,10]]) ok)"),
            "valid");
}

TEST(Bank, TransactionsThatReadDifferentAccountsAreNotCompared) {
  const CheckResult result = ResultOf("bank", R"(p0: txn([["r",0,10],["r",1,5]]) ok
                                                 p1: txn([["w",1,4],["w",2,1]]) ok
                                                 p0: txn([["r",2,1],["r",0,10]]) ok)");
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_EQ(result.data["partial-reads"], 2);
}

TEST(Bank, AnAccountReadTwiceIsOneAccount) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: txn([["r",0,10],["r",1,5]]) ok
                                 p0: txn([["r",0,10],["r",0,10]]) ok)"),
            "valid");
}

TEST(Bank, AReadOfUnknownOutcomeSaysNothing) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":1} | p1: r?{"0":9} info)"), "valid");
}

TEST(Bank, EachKeyIsABankOfItsOwn) {
  EXPECT_EQ(VerdictOf("bank", R"(p0: x.r={"0":1} | p0: y.r={"0":2} | p0: x.r={"0":1})"), "valid");
  EXPECT_EQ(VerdictOf("bank", R"(p0: x.r={"0":1} | p0: y.r={"0":2} | p0: x.r={"0":2})"),
            "wrong-total");
}

TEST(Bank, AMalformedReadIsUnknown) {
  EXPECT_THAT(ResultOf("bank", R"(p0: r={"0":1} | p0: r=7)").reason, HasSubstr("value 7"));
  EXPECT_EQ(VerdictOf("bank", R"(p0: r={"0":1.5})"), "unknown");
}

TEST(Bank, WithoutAReadTheVerdictIsUnknown) {
  EXPECT_EQ(VerdictOf("bank", R"(p1: transfer({"from":0,"to":1,"amount":3}) ok)"), "unknown");
}

TEST(Bank, AListOfBalancesHasTheVerdictOfTheirMap) {
  const char* const balances[] = {"0", "1", "2", "-1", "null"};
  for (int digits = 0; digits < 5 * 5 * 5 * 5; ++digits) {
    std::string lists = R"(p1: transfer({"from":0,"to":1,"amount":1}) ok)", maps = lists;
    for (const int read : {digits % 25, digits / 25}) {
      const std::string a = balances[read % 5], b = balances[read / 5];
      lists += "| p0: read()=[" + a + "," + b + "]";
      maps += "| p0: read()={\"0\":" + a + ",\"1\":" + b + "}";
    }
    ASSERT_EQ(VerdictOf("bank", lists), VerdictOf("bank", maps)) << lists;
  }
}

}  // namespace
}  // namespace cleave
