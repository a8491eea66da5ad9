// What a local cluster is equipped with for its faults.
#include "harness/plan/mechanisms.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(Mechanisms, OnlyStallsAtLogLinesNeedFewerCallsWatched) {
  const LocalClusterOptions logs = ClusterFor({"storm", "stall-point:log"}, 3, {});
  EXPECT_TRUE(logs.calls && logs.only_log_calls);
  for (const char* other : {"stall-point", "stall-point:file", "error-point", "crash-point:kill"}) {
    EXPECT_FALSE(ClusterFor({other, "stall-point:log"}, 3, {}).only_log_calls) << other;
  }
}

}  // namespace
}  // namespace cleave
