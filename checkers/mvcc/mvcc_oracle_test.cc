// Compares the checker with brute force on seeded random histories.
#include <gtest/gtest.h>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/plain_mvcc.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

struct MvccTally {
  uint64_t valid = 0, invalid = 0;
  std::vector<std::string> missed = {};  // the oracle forbids them, and the checker does not
};

MvccTally CompareMvccWithOracle(const RandomMvccOptions& options) {
  MvccTally tally;
  for (uint64_t seed = 0; seed < std::max<uint64_t>(Scaled(200), 60); ++seed) {
    TestRandom random(seed);
    std::vector<PlainMvccOp> ops = RandomMvccOps(&random, options);
    for (uint32_t n = random.Below(3); n > 0; --n) {
      SpoilMvccOp(&random, &ops[random.Below(options.operations)]);
    }
    const std::string history = MvccNotation(ops);
    const CheckResult result = ResultOf("mvcc", history);
    const bool allowed = MvccOracleAllows(ops);
    ++(allowed ? tally.valid : tally.invalid);
    if (result.verdict == Verdict::kInvalid) {
      EXPECT_FALSE(allowed) << history << result.anomalies[0].explanation;
    } else if (!allowed) {
      tally.missed.push_back(history + result.reason);
    }
  }
  EXPECT_GT(tally.valid, tally.invalid / 3);
  EXPECT_GT(tally.invalid, tally.valid / 3);
  std::cout << tally.valid << " valid, " << tally.invalid << " invalid, of which "
            << tally.missed.size() << " were missed\n";
  return tally;
}

TEST(MvccOracle, AgreesIfAWatchHasSeenEveryRevision) {
  for (const std::string& history : CompareMvccWithOracle({.watched = true}).missed) {
    ADD_FAILURE() << history;
  }
}

TEST(MvccOracle, AgreesOnGapsThatNobodySaw) {
  for (const std::string& history : CompareMvccWithOracle({}).missed) ADD_FAILURE() << history;
}

TEST(MvccOracle, LongCorrectHistoriesAreValid) {
  for (uint64_t seed = 0; seed < 4; ++seed) {
    TestRandom random(seed);
    const RandomMvccOptions options = {.operations = 500, .watched = seed % 2 == 0};
    EXPECT_EQ(VerdictOf("mvcc", MvccNotation(RandomMvccOps(&random, options))), "valid") << seed;
  }
}

}  // namespace
}  // namespace cleave
