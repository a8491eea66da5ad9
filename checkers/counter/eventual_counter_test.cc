// Tests of counters whose reads may lag.
#include <gtest/gtest.h>

#include <set>

#include "checkers/testing/random_history.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

TEST(EventualCounter, ReadsMayLagUntilTheFinalOnes) {
  const std::string adds = "p0: a3 ok | p0: add(-1) ok | p1: r=-1 | ";
  EXPECT_EQ(VerdictOf("pn-counter", adds + "p0: r=2 | p1: r=2"), "valid");
  EXPECT_EQ(VerdictOf("pn-counter", adds + "p0: r=2 | p1: r=3"), "wrong-final-read");
  EXPECT_EQ(VerdictOf("pn-counter", adds + "p1: r=4 | p1: r=2"), "above-bounds");
  EXPECT_EQ(VerdictOf("pn-counter", adds + "p0: a1 ok"), "unknown");
}

TEST(EventualCounter, FinalReadsDifferOnlyByALateAdd) {
  EXPECT_EQ(VerdictOf("g-counter", "p0: a3 info | p1: r=0 | p2: r=3"), "valid");
  EXPECT_EQ(VerdictOf("g-counter", "p0: a3 info | p1: r=3 | p2: r=0"), "diverged");
}

TEST(EventualCounter, AFinalReadAgreesWithEveryChoiceOfCrashedAdds) {
  TestRandom random(3);
  for (int trial = 0; trial < 1000; ++trial) {
    std::string history;
    std::set<int> sums{0};
    for (uint32_t p = 1 + random.Below(6); p > 0; --p) {
      const int amount = static_cast<int>(random.Below(11)) - 5;
      const auto outcome = static_cast<Outcome>(random.Below(3));
      history.append("p").append(std::to_string(p));
      history += ": add(" + std::to_string(amount) + ") " + OutcomeName(outcome) + " | ";
      for (const int sum : std::exchange(sums, {})) {
        if (outcome != Outcome::kOk) sums.insert(sum);
        if (outcome != Outcome::kFail) sums.insert(sum + amount);
      }
    }
    const int read = *sums.begin() - 1 + static_cast<int>(random.Below(8));
    history += "p0: r=" + std::to_string(read);
    ASSERT_EQ(ResultOf("pn-counter", history).verdict,
              sums.contains(read) ? Verdict::kValid : Verdict::kInvalid)
        << history;
  }
}

}  // namespace
}  // namespace cleave
