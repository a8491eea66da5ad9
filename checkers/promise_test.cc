// Tests that each checker follows what the store promises, and says which promises it can judge.
#include "checkers/promise.h"

#include <gtest/gtest.h>

#include "checkers/checker.h"
#include "harness/history/convergence.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

using Levels = std::vector<std::string>;

TEST(Promise, RegistersHaveACheckerForEachLevel) {
  const auto checker = [](const Levels& levels) {
    return FollowPromise("cas-register", levels).checker;
  };
  EXPECT_EQ(checker({"linearizable"}), "linearizable");
  EXPECT_EQ(checker({"PL-SS"}), "linearizable");
  EXPECT_EQ(checker({"sequential"}), "sequential-consistency");
  EXPECT_EQ(checker({"strong-session-serializable"}), "sequential-consistency");
  EXPECT_EQ(checker({"pram"}), "pram-consistency");
  EXPECT_EQ(checker({"SI"}), "rw-register");
  EXPECT_EQ(checker({"read-your-writes", "monotonic-reads"}), "");  // no single checker
}

TEST(Promise, TransactionsHaveTheirOwnWords) {
  EXPECT_EQ(FollowPromise("list-append", {"linearizable"}).levels, Levels{"strict-serializable"});
  EXPECT_EQ(FollowPromise("rw-register", {"sequential"}).levels,
            Levels{"strong-session-serializable"});
  EXPECT_EQ(FollowPromise("set", {"strict-serializable"}).levels, Levels{"linearizable"});
}

TEST(Promise, ACheckerRefusesALevelThatAllowsWhatItLooksFor) {
  EXPECT_EQ(FollowPromise("bank", {"snapshot-isolation"}).checker, "bank");
  EXPECT_EQ(FollowPromise("bank", {"read-committed"}).checker, "");
  EXPECT_EQ(FollowPromise("long-fork", {"parallel-snapshot-isolation"}).checker, "");
  EXPECT_EQ(FollowPromise("g2", {"snapshot-isolation"}).checker, "");
  EXPECT_EQ(FollowPromise("lock", {"sequential"}).checker, "");
  EXPECT_EQ(FollowPromise("counter", {"read-uncommitted"}).checker, "");
  EXPECT_EQ(FollowPromise("total-queue", {"sequential"}).checker, "total-queue");
  EXPECT_EQ(FollowPromise("total-queue", {"causal"}).checker, "");
}

/// A read that misses an acknowledged write breaks exactly the levels that forbid stale reads. This
/// also shows that every listed level is decided.
TEST(Promise, EachCheckerAllowsAStaleReadIfTheStoreDoes) {
  const std::pair<const char*, const char*> histories[] = {
      {"linearizable", "p0: w1 ok | p1: r=nil"},
      {"set", "p0: a1 ok | p1: r=[] | p1: r=[1]"},
      {"rw-register", "p0: wx1 ok | p1: rx ok"},
      {"append", "p0: ax1 ok | p1: rx[] ok | p1: rx1 ok"},
  };
  for (const auto& [checker, notation] : histories) {
    const History history = ParseNotation(notation);
    for (const std::string& level : PromisesOf(checker)) {
      if (OnlyConverges(level)) continue;  // A last read must not be stale there.
      const PromisedCheck promised = FollowPromise(checker, {level});
      ASSERT_NE(promised.checker, "") << checker << " " << level;
      CheckOptions options;
      options.consistency_models = promised.levels;
      const CheckResult result = RunChecker(*FindChecker(promised.checker), history, options);
      EXPECT_EQ(result.verdict,
                ForbidsStaleReads(promised.levels) ? Verdict::kInvalid : Verdict::kValid)
          << checker << " " << level << ": " << result.reason;
    }
  }
}

}  // namespace
}  // namespace cleave
