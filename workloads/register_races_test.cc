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
    EXPECT_GT(races, 3000 / 50) << name;
  }
}

TEST(Races, ALoopExpectsWhatItsOwnReadHasReturned) {
  const Workload workload = Make("register-cas");
  SimulateOptions options = Simulated(10, 3000);
  std::map<Json, Json> first;  // Each read returns the key's first value, which is long gone.
  options.answer = [&](const SimulatedEvent& e) {
    if (e.op.f == "write") first.try_emplace(e.op.key, e.op.value);
    if (e.op.f == "read") workload.on_result(e.thread, "read", e.op.key, first[e.op.key]);
    return SimulatedAnswer{};
  };
  std::map<int32_t, std::string> last;
  std::map<Json, int> swaps;
  int loops = 0;
  for (const SimulatedEvent& e : SimulateInvocations(gen::Clients(workload.generator), options)) {
    const bool after_read = std::exchange(last[e.thread], e.op.f) == "read";
    if (e.op.f != "cas" || ++swaps[e.op.key] <= 10) continue;
    loops += after_read && e.op.value[0] == first[e.op.key];
  }
  EXPECT_GT(loops, 100);
}

TEST(Races, ConditionsMeetPlainWritesAndDeletes) {
  for (const auto& [name, intruder] : {std::pair("register-create", "write"),
                                       {"register-cas", "write"},
                                       {"register-cas", "delete"}}) {
    std::map<Json, std::map<std::string, int>> open;
    int meetings = 0;
    for (const SimulatedEvent& e :
         Simulate(gen::Clients(Make(name).generator), Simulated(10, 3000))) {
      auto& of_key = open[e.op.key];
      of_key[e.op.f] += e.type == EventType::kInvoke ? 1 : -1;
      meetings += e.type == EventType::kInvoke && of_key["cas"] > 0 && of_key[intruder] > 0;
    }
    EXPECT_GT(meetings, 20) << name << " " << intruder;
  }
}

TEST(Races, TakeMoreKeysIfEachChangeOfAKeyMustWaitASecond) {
  for (const char* name : {"register-create", "register-cas"}) {
    SimulateOptions options = Simulated(10, 2000);
    std::map<Json, int64_t> changed;
    options.answer = [&changed](const SimulatedEvent& e) {
      if (e.op.f == "read") return SimulatedAnswer{};
      int64_t& last = changed.try_emplace(e.op.key, e.time).first->second;
      if (last < e.time) last = std::max(e.time, last + kSecond);  // Rivals pass together.
      return SimulatedAnswer{.latency = last - e.time + 10};
    };
    const auto events = SimulateInvocations(gen::Clients(Make(name).generator), options);
    ASSERT_EQ(events.size(), 2000U);
    EXPECT_LT(events.back().time, 30 * kSecond) << name;  // One key at a time would take minutes.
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
