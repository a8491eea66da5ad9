// Tests that a proof of linearizability settles the weaker levels, and only that.
#include <gtest/gtest.h>

#include "checkers/sessions/consistency.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

TEST(StrongerProof, SettlesEverySessionLevelIfValuesRepeat) {
  const std::string writes = "p0: w1 ok | p1: w2 ok | p0: w1 ok |";
  for (const ConsistencyLevelInfo& level : ConsistencyLevels()) {
    EXPECT_EQ(VerdictOf(level.checker, writes + "p1: r=1"), "valid") << level.name;
    EXPECT_EQ(VerdictOf(level.checker, "p0: w1 ok | p0: delete() ok | p1: r=nil"), "valid");
    // This history keeps the level too, but it is not linearizable.
    EXPECT_EQ(VerdictOf(level.checker, writes + "p1: r=2"), "unknown") << level.name;
  }
}

TEST(StrongerProof, SettlesTheLevelsOfTransactions) {
  const std::string writes = "p0: wx1wy1 ok | p1: wx2wy2 ok | p0: wx1wy1 ok |";
  CheckOptions options;
  for (const char* level : {"strict-serializable", "snapshot-isolation", "read-committed"}) {
    options.consistency_models = {level};
    EXPECT_EQ(VerdictOf("rw-register", writes + "p1: rx=1ry=1 ok", options), "valid") << level;
    EXPECT_EQ(VerdictOf("rw-register", writes + "p1: rx=1ry=2 ok", options), "unknown") << level;
  }
}

TEST(StrongerProof, NeedsARead) {
  EXPECT_EQ(VerdictOf("rw-register", "p0: wx1 ok | p1: wx1 ok"), "unknown");
}

TEST(StrongerProof, HasAWitness) {
  const History history = ParseNotation("p0: w1 ok | p1: w1 ok | p1: r=1");
  std::vector<Witness> witnesses;
  CheckOptions options;
  options.witnesses = &witnesses;
  RunChecker(*FindChecker("causal-consistency"), history, options);
  ASSERT_EQ(witnesses.size(), 1u);
  EXPECT_EQ(Verify(history, witnesses, {}), std::nullopt);
}

}  // namespace
}  // namespace cleave
