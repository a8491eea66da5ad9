// Random faults wait until the store serves again.
#include "nemesis/service_gate.h"

#include <gtest/gtest.h>

#include "harness/run/generator.h"

namespace cleave {
namespace {

bool OpenAfter(ServiceGate& gate, int64_t second, const std::string& what) {
  Event event;
  event.time = second * kSecond;
  event.f = what;
  event.process = what.starts_with("st") ? kNemesis : 0;
  event.type = what == "ok" ? EventType::kOk : EventType::kInfo;
  gate.Take(event);
  return gate.Open();
}

ServiceGate GateAfterAKill(const std::vector<std::string>& faults) {
  ServiceGate gate(faults, 20 * kSecond);
  OpenAfter(gate, 1, "ok");
  OpenAfter(gate, 1, "start-kill");
  OpenAfter(gate, 2, "stop-kill");
  return gate;
}

TEST(ServiceGate, OpensWhenTheStoreHasServedForAThirdOfItsOutage) {
  ServiceGate gate = GateAfterAKill({"kill:all"});
  EXPECT_FALSE(OpenAfter(gate, 9, "timeout"));
  EXPECT_FALSE(OpenAfter(gate, 10, "ok"));
  EXPECT_FALSE(OpenAfter(gate, 12, "ok"));
  EXPECT_TRUE(OpenAfter(gate, 13, "ok"));
}

TEST(ServiceGate, WaitsForABoundedTime) {
  ServiceGate gate = GateAfterAKill({"kill"});
  EXPECT_FALSE(OpenAfter(gate, 21, "timeout"));
  EXPECT_TRUE(OpenAfter(gate, 22, "timeout"));
}

TEST(ServiceGate, LetsEachKindStartOnce) {
  ServiceGate gate = GateAfterAKill({"kill", "pause"});
  EXPECT_TRUE(OpenAfter(gate, 5, "timeout"));
  EXPECT_FALSE(OpenAfter(gate, 5, "start-pause"));
}

}  // namespace
}  // namespace cleave
