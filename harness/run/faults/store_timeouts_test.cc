// What a run concludes about the timeouts of its store.
#include "harness/run/faults/store_timeouts.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/run/generator.h"

namespace cleave {
namespace {

TEST(StoreTimeouts, AMinorityOfOddElectionsChangesNothing) {
  for (Random random(1); random.Chance(0.99);) {
    const int64_t usual = random.Between(100, 30'000) * kMillisecond;
    std::vector<int64_t> elections(5, usual);
    for (int i = 0; i < 4; ++i) elections.push_back(random.Between(0, 10 * usual));
    random.Shuffle(elections);
    StoreTimeouts timeouts;
    timeouts.SawFirstAnswer(100 * usual);
    for (const int64_t took : elections) timeouts.SawElection(took);
    timeouts.SawReaction(100 * usual);
    EXPECT_EQ(timeouts.Failover(), usual);
    EXPECT_THAT(timeouts.ElectionTimeout(),
                testing::AllOf(testing::Ge(usual / 2), testing::Le(usual)));
  }
}

TEST(StoreTimeouts, OnlyASlowFirstAnswerTellsOfAnElection) {
  StoreTimeouts timeouts;
  timeouts.SawFirstAnswer(kSecond / 2);
  EXPECT_EQ(timeouts.ElectionTimeout(), 0);
  timeouts.SawFirstAnswer(6 * kSecond);
  EXPECT_EQ(timeouts.ElectionTimeout(), 3 * kSecond);
}

TEST(StoreTimeouts, ThoseOfRequestsAreTheClustersOfTheWaits) {
  for (Random random(1); random.Chance(0.99);) {
    const int64_t inner = random.Between(100, 500), outer = inner * random.Between(2, 8);
    std::vector<int64_t> waits = {outer, inner / 3};
    for (int i = 0; i < 9; ++i) waits.push_back(inner + random.Between(0, inner / 10));
    random.Shuffle(waits);
    EXPECT_THAT(
        TimeoutsBehind(waits),
        testing::ElementsAre(testing::AllOf(testing::Ge(inner), testing::Le(inner * 1.1)), outer));
  }
}

}  // namespace
}  // namespace cleave
