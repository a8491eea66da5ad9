// Simulates the workloads in which clients race for one conditional write.
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <utility>

#include "workloads/simulated_test.h"

namespace cleave {
namespace {

// However slow the store is, rivals must meet a condition that is true, or a race shows nothing.
TEST(Races, BeginTogetherOnceTheirConditionIsTrue) {
  for (const char* name : {"register-create", "register-cas"}) {
    SimulateOptions options = Simulated(10, 3000);
    Random random(1);
    options.answer = [&random](const SimulatedEvent&) {
      return SimulatedAnswer{.latency = random.Between(1, 1000)};
    };
    std::map<Json, Json> held;
    std::map<Json, int> rivals;
    int races = 0;
    for (const SimulatedEvent& e : Simulate(gen::Clients(Make(name).generator), options)) {
      Json& value = held[e.op.key];
      const bool is_true = e.op.f == "cas" && e.op.value[0] == value;
      if (e.type == EventType::kInvoke) {
        races += is_true && ++rivals[e.op.key] == 4;
      } else if (is_true || e.op.f == "write" || e.op.f == "delete") {
        value = is_true ? e.op.value[1] : e.op.value;
        rivals[e.op.key] = 0;
      }
    }
    EXPECT_GT(races, 3000 / 9) << name;
  }
}

// A create may take two requests where a write takes one. If writes always won, a short run would
// prove nothing about creates, and would be vacuous on a correct store.
TEST(Races, OfTheFirstRegisterAreWonByACreateHoweverSlowCreatesAre) {
  for (uint64_t seed = 1; seed <= 50; ++seed) {
    SimulateOptions options = Simulated(10, 200);
    Random random(seed);
    options.answer = [&random](const SimulatedEvent& e) {
      return SimulatedAnswer{.latency = random.Between(1, 100) * (e.op.f == "cas" ? 100 : 1)};
    };
    const auto events = Simulate(gen::Clients(Make("register", seed).generator), options);
    const auto first = std::ranges::find_if(events, [](const SimulatedEvent& e) {
      return e.type == EventType::kOk && e.op.key == "k0" && e.op.f != "read";
    });
    ASSERT_NE(first, events.end()) << seed;
    EXPECT_TRUE(first->op.f == "cas" && first->op.value[0].is_null()) << seed;
  }
}

TEST(Races, OfLaterRegistersDoNotWaitForAClientThatHangs) {
  SimulateOptions options = Simulated(10, 5000);
  bool hangs = false;
  options.answer = [&hangs](const SimulatedEvent& e) {
    const bool begins = e.op.key == "k2" && !std::exchange(hangs, true);
    return SimulatedAnswer{.latency = begins ? kSecond : 10};
  };
  const auto events = SimulateInvocations(gen::Clients(Make("register").generator), options);
  const auto meanwhile = [](const SimulatedEvent& e) {
    return e.op.key == "k2" && e.time < kSecond;
  };
  EXPECT_EQ(std::ranges::count_if(events, meanwhile), 150);
}

}  // namespace
}  // namespace cleave
