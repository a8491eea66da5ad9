// What a thread does when the store refuses its release.
#include <gtest/gtest.h>

#include "workloads/simulated_test.h"

namespace cleave {
namespace {

TEST(Lock, AReleaseThatFailsIsRepeatedTenTimes) {
  SimulateOptions options = Simulated(10, 500);
  options.answer = [](const SimulatedEvent& e) {
    return SimulatedAnswer{e.op.f == "release" ? EventType::kFail : EventType::kOk, kSecond};
  };
  size_t count = 0;
  for (const auto& e : SimulateInvocations(gen::Clients(Make("lock").generator), options)) {
    if (e.thread != 0) continue;
    EXPECT_EQ(e.op.f, count++ % 12 == 0 ? "acquire" : "release");
  }
  EXPECT_GT(count, 12u);
}

}  // namespace
}  // namespace cleave
