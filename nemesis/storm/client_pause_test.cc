// Tests how the pause of a refused client follows the load.
#include "nemesis/storm/client_pause.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(PauseInStorm, RefusalsLeaveHalfOfTheRateToTheLeader) {
  EXPECT_EQ(PauseInStorm(20, 1000), 40 * kMillisecond);
  EXPECT_EQ(PauseInStorm(20, 100), 100 * kMillisecond);
  EXPECT_EQ(PauseInStorm(3, 3000), 20 * kMillisecond);
  EXPECT_EQ(PauseInStorm(3, 0), 20 * kMillisecond);
}

}  // namespace
}  // namespace cleave
