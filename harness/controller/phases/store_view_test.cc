// Tests the rules by which the leader is guessed.
#include "harness/run/live/store_view.h"

#include <gtest/gtest.h>

#include "harness/controller/phases/whole_run_test.h"

namespace cleave {
namespace {

class StoreViewTest : public TestTest {
 protected:
  StoreViewTest() {
    asio::io_context io;
    for (const auto& node : cluster_.nodes())
      asio::co_spawn(io, target_.Start(*node), asio::detached);
    io.run();
  }
  void Write(int node, EventType type, int64_t time) {
    Event event;
    event.process = node;
    event.node = cluster_.node(node).name();
    event.type = type;
    event.f = "write";
    event.time = time;
    view_.Take(event, cluster_.node(node));
  }
  /// Afterwards n1 leads, and n2 has refused a write.
  void Elect() {
    for (const int node : {0, 1}) Write(node, EventType::kInvoke, 0);
    Write(0, EventType::kOk, 1);
    Write(1, EventType::kFail, 1);
    view_.FaultBegins();
  }

  StoreView view_{cluster_, target_, true};
};

TEST_F(StoreViewTest, AStoreHasALeaderIfOnlyOneNodeServes) {
  EXPECT_FALSE(view_.HasLeader());
  EXPECT_EQ(view_.serving(), StoreView::Serving::kUnknown);
  Elect();
  EXPECT_TRUE(view_.HasLeader());
  EXPECT_EQ(view_.serving(), StoreView::Serving::kLeaderOnly);
  EXPECT_TRUE(view_.leader().guessed);
}

TEST_F(StoreViewTest, QuickFailoversDoNotMakeFollowersOweReadsThatTheyNeverGot) {
  Elect();
  Event read;
  read.f = "read";
  read.type = EventType::kOk;
  for (int i = 0; i < 30; ++i) view_.Take(read, cluster_.node(i % 3));
  EXPECT_FALSE(view_.survey().ReadsSideBySide());
}

TEST_F(StoreViewTest, ALateAnswerOfADeposedLeaderChangesNothing) {
  Elect();
  Write(0, EventType::kInvoke, 2);
  Write(1, EventType::kInvoke, 40);
  Write(1, EventType::kOk, 41);
  Write(0, EventType::kOk, 99);
  EXPECT_EQ(view_.leader().node, &cluster_.node(1));
  EXPECT_EQ(view_.election_time(), 40);
}

}  // namespace
}  // namespace cleave
