// When a fault at a call counts as started.
#include "nemesis/points/point_fault.h"

#include <gtest/gtest.h>

#include "harness/run/sleep.h"
#include "nemesis/points/point_book.h"
#include "nemesis/recording_cluster.h"
#include "nemesis/registry.h"

namespace cleave {
namespace {

/// Each request takes a while to arrive, as over ssh. No trap ever springs.
class DistantNode : public RecordingNode {
 public:
  using RecordingNode::RecordingNode;
  asio::awaitable<Json> Perform(Json task) override {
    co_await Sleep(std::chrono::milliseconds(5));
    if (task["do"] == "points") co_return ParseJson(R"({"life":1,"disk":true,"points":[]})");
    if (refuses_traps) throw std::runtime_error("no traps here");
    if (task["do"] == "trap") trapped = !task["trap"].is_null();
    co_return Json();
  }
  bool trapped = false, refuses_traps = false;
};

class FaultAtACall : public ::testing::Test {
 protected:
  struct TwoNodes : NamedCluster<DistantNode, RecordingNetwork> {
    DistantNode &first = Add(), &second = Add();
  };

  /// Returns the number of nodes that have the trap at the moment at which the fault has started.
  asio::awaitable<int> TrapsAtStart(const char* name, const char* value) {
    const std::unique_ptr<Fault> fault = FindFault(name)->make();
    static_cast<PointFault&>(*fault).Attach(&book_, name, [](const Json&, bool) {});
    const Json parameters = co_await fault->Choose(context_, ParseJson(value));
    co_await fault->Inject(context_, parameters);
    const int traps = int{cluster_.first.trapped} + int{cluster_.second.trapped};
    co_await fault->Heal(context_);
    evidence_ = co_await fault->Observe(context_);
    co_return traps;
  }

  TwoNodes cluster_;
  RecordingTarget target_;
  Random random_{1};
  FaultContext context_{cluster_, target_, random_};
  PointBook book_;
  Evidence evidence_;
};

TEST_F(FaultAtACall, HasStartedOnlyOnceEachNodeHasItsTrap) {
  for (const char* fault : {kCrashPoint, kErrorPoint, kStallPoint}) {
    EXPECT_EQ(RunToEnd(TrapsAtStart(fault, R"({"call":"sync"})")), 2) << fault;
    EXPECT_FALSE(cluster_.first.trapped || cluster_.second.trapped) << fault;
  }
}

TEST_F(FaultAtACall, DoesNotHoldUpOtherFaultsForItsOwnWait) {
  EXPECT_EQ(RunToEnd(TrapsAtStart(kErrorPoint, R"({"call":"sync","wait-ms":600000})")), 0);
}

TEST_F(FaultAtACall, SaysWhyItsTrapCouldNotBeSet) {
  cluster_.first.refuses_traps = true;
  EXPECT_EQ(RunToEnd(TrapsAtStart(kErrorPoint, R"({"call":"sync","nodes":["n1"]})")), 0);
  EXPECT_EQ(evidence_.value("why", ""), "n1: no traps here");
}

}  // namespace
}  // namespace cleave
