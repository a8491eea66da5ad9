// Tests of the fault "replace" on a recording cluster whose nodes have files.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "harness/base/temporary_directory_test.h"
#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

TEST(Replace, WipesNoSecondDiskUntilTheFirstNodeServes) {
  TemporaryDirectory directory;
  Harm harm(3);
  for (int i = 0; i < 3; ++i) {
    RecordingNode& node = harm.cluster.node(i);
    node.data = directory / node.name() / "data";
    directory.Write(node.name() + "/data/log", "acknowledged");
  }
  harm.Do("start-replace", R"({"nodes":["n1"]})");
  harm.Do("stop-replace");
  EXPECT_FALSE(exists(directory / "n1/data/log"));

  const auto servers = std::exchange(harm.cluster.node(0).processes, {});
  const Completion refused = harm.Do("start-replace", R"({"nodes":["n2"]})");
  EXPECT_THAT(refused.text, testing::HasSubstr("n1 was replaced, and does not serve yet"));
  EXPECT_TRUE(exists(directory / "n2/data/log"));

  harm.cluster.node(0).processes = servers;
  harm.Do("start-replace", R"({"nodes":["n2"]})");
  EXPECT_FALSE(exists(directory / "n2/data/log"));
}

}  // namespace
}  // namespace cleave
