// What a local cluster is equipped with for its faults.
#include "harness/plan/mechanisms.h"

#include <gtest/gtest.h>

#include "nemesis/registry.h"

namespace cleave {
namespace {

TEST(Mechanisms, OnlyStallsAtLogLinesNeedFewerCallsWatched) {
  const FaultInfo* const stalls = ResolveFault("stall-point:log");
  const LocalClusterOptions logs = ClusterFor({FindFault("storm"), stalls}, 3, {});
  EXPECT_TRUE(logs.calls && logs.only_log_calls);
  for (const char* other : {"stall-point", "stall-point:file", "error-point", "crash-point:kill"}) {
    EXPECT_FALSE(ClusterFor({ResolveFault(other), stalls}, 3, {}).only_log_calls) << other;
  }
}

}  // namespace
}  // namespace cleave
