// Simulates the workloads in which clients race for one conditional write.
#include <gtest/gtest.h>

#include <map>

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

}  // namespace
}  // namespace cleave
