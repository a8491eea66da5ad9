// Tests ballast and bursts in simulated time.
#include "harness/run/load/uneven_load.h"

#include <gtest/gtest.h>

#include "harness/run/simulate.h"

namespace cleave {
namespace {

GeneratorPtr NumberedWrites() {
  return gen::Fn(1, [](int64_t n, Random&) { return MakeOp("write", n); });
}

TEST(Ballast, TakesTheFirstOperationsAndLeavesTheRest) {
  TestOptions options;
  GeneratorPtr workload = NumberedWrites();
  EXPECT_EQ(BallastOf(options, &workload), nullptr);
  options.ballast = 100;
  const auto ballast = SimulateInvocations(BallastOf(options, &workload), {.threads = 4});
  ASSERT_EQ(ballast.size(), 100U);
  for (const SimulatedEvent& event : ballast) EXPECT_NE(event.thread, kNemesis);
  EXPECT_EQ(SimulateInvocations(gen::Limit(1, workload)).at(0).op.value, 100);
}

TEST(Ballast, EndsWithTheTimeLimitOrWithTheWorkload) {
  TestOptions options;
  options.ballast = 1000;
  options.time_limit = 10 * kSecond;
  GeneratorPtr workload = NumberedWrites();
  const SimulateOptions slow = {.threads = 2, .answer = Perfect(kSecond)};
  EXPECT_EQ(SimulateInvocations(BallastOf(options, &workload), slow).size(), 20U);
  workload = gen::Limit(3, workload);
  EXPECT_EQ(SimulateInvocations(BallastOf(options, &workload), slow).size(), 3U);
  EXPECT_TRUE(SimulateInvocations(gen::Clients(workload)).empty());
}

TEST(Bursts, ComeEveryFewSecondsBetweenOperationsAtTheRate) {
  const GeneratorPtr bursts = WithBursts(7, kSecond / 10, 500, NumberedWrites());
  const auto events = SimulateInvocations(gen::Clients(gen::TimeLimit(60 * kSecond, bursts)));
  std::map<int64_t, int> per_tenth;
  for (const SimulatedEvent& event : events) ++per_tenth[event.time / (kSecond / 10)];
  int full = 0, paced = 0;
  for (const auto& [tenth, count] : per_tenth) {
    full += count / 500;
    paced += count % 500;
  }
  EXPECT_NEAR(full, 20, 6);
  EXPECT_NEAR(paced, 600, 80);
}

}  // namespace
}  // namespace cleave
