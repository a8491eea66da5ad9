// The jobs of these tests wait for a condition, so that their order is certain.
#include "harness/commands/suite/run_pool.h"

#include <gmock/gmock.h>

#include <thread>

namespace cleave {
namespace {

void AwaitPoolFlag(const std::atomic<bool>& flag) {
  while (!flag) std::this_thread::sleep_for(std::chrono::milliseconds(1));
}

TEST(RunPool, ARepetitionWaitsForTheOtherJobsAndRunsAlone) {
  RunPool pool;
  std::vector<std::string> ends;
  const auto note = [&ends](const std::string& name) {
    return [&ends, name](bool crowded) { ends.push_back(name + (crowded ? " crowded" : "")); };
  };
  const auto nothing = [](const std::atomic<bool>&) {};
  std::atomic<bool> asked = false;
  pool.Start({[&](const std::atomic<bool>&) { AwaitPoolFlag(asked); }, note("slow")});
  pool.Start({nothing, [&](bool) {
                EXPECT_TRUE(pool.HasRoom(2));
                pool.Start({nothing, note("again"), true});
                pool.Start({nothing, note("once more"), true});
                EXPECT_FALSE(pool.HasRoom(8));
                asked = true;
              }});
  EXPECT_FALSE(pool.HasRoom(2));
  pool.Run([] {});
  EXPECT_THAT(ends, testing::ElementsAre("slow crowded", "again", "once more"));
}

TEST(RunPool, AnErrorStopsTheOtherJobsAndIsThrownAfterTheirEnd) {
  RunPool pool;
  int ended = 0;
  pool.Start({AwaitPoolFlag, [&](bool) { ++ended; }});
  pool.Start({[](const std::atomic<bool>&) { ADD_FAILURE(); }, [&](bool) { ++ended; }, true});
  pool.Start({[](const std::atomic<bool>&) { throw std::range_error("the disk is full"); },
              [](bool) { ADD_FAILURE(); }});
  EXPECT_THROW(pool.Run([] {}), std::range_error);
  EXPECT_EQ(ended, 2);
  EXPECT_TRUE(pool.HasRoom(1));
}

}  // namespace
}  // namespace cleave
