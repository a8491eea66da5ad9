// Tests what an anomaly says of the writes of a transaction.
#include "harness/verdict/transaction_reach.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"

namespace cleave {
namespace {

/// The first transaction appends to two keys, and a later one reads them.
std::string ReachAfter(const std::string& outcome, const std::string& x, const std::string& y) {
  const std::string writes = R"([["append","x",1],["append","y",2]])";
  const History history =
      ParseNotation("p0@n1: txn(" + writes + ") " + outcome + "\n" +
                    R"(p1@n2: txn([["r","x",null],["r","y",null]])=[["r","x",)" + x +
                    R"(],["r","y",)" + y + "]]");
  std::vector<CheckResult> results(1);
  Anomaly& anomaly = results[0].anomalies.emplace_back();
  anomaly.explanation = "Headline.\nProof.";
  anomaly.operations = {0, 1};
  AddReachOfTransactions(history, &results);
  return anomaly.explanation;
}

TEST(TransactionReach, NamesEachWriteOfATornTransaction) {
  EXPECT_EQ(ReachAfter("ok", "[1]", "[]"),
            "Headline.\nThe transaction of process 0 on n1 was acknowledged, and only a part of it "
            "has lasted. Its append of 1 to key \"x\" was read through n2. Its append of 2 to key "
            "\"y\" was never read, and is missing from the last read, on n2.\nProof.");
}

TEST(TransactionReach, IsSilentIfTheWritesFitTheOutcome) {
  for (const std::string outcome : {"ok", "fail"}) {
    for (const bool x : {false, true}) {
      for (const bool y : {false, true}) {
        const bool fits = x == y && x == (outcome == "ok");
        EXPECT_EQ(ReachAfter(outcome, x ? "[1]" : "[]", y ? "[2]" : "[]") == "Headline.\nProof.",
                  fits);
      }
    }
  }
}

}  // namespace
}  // namespace cleave
