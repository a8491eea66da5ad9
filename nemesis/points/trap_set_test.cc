// One trap on several nodes.
#include "nemesis/points/trap_set.h"

#include <gtest/gtest.h>

#include "harness/run/memory_test.h"

namespace cleave {
namespace {

/// Its trap has sprung by the time that somebody looks.
class NodeThatSpringsAtOnce : public MemoryNode {
 public:
  using MemoryNode::MemoryNode;
  asio::awaitable<Json> Perform(Json task) override {
    if (task["do"] == "trap") trapped = !task["trap"].is_null();
    co_return Json::object();
  }
  bool trapped = false;
};

TEST(TrapSet, ATrapThatSpringsAtOnceLeavesNoneOnTheOtherNodes) {
  const TemporaryDirectory folder;
  NodeThatSpringsAtOnce first("n1", folder.path()), second("n2", folder.path());
  asio::io_context io;
  std::optional<TrapSet> traps;
  const std::vector<Node*> nodes = {&first, &second};
  asio::post(io, [&] { traps.emplace(io.get_executor(), nodes, Json::object()); });
  io.run();
  EXPECT_EQ(traps->node(), &first);
  EXPECT_TRUE(first.trapped);
  EXPECT_FALSE(second.trapped);
}

}  // namespace
}  // namespace cleave
