// The quorums of replica groups, and their record in a history.
#include "harness/history/store_shape.h"

#include <gtest/gtest.h>

#include "harness/history/notation.h"
#include "harness/history/run_course.h"

namespace cleave {
namespace {

StoreShape OverlappingGroups() {
  return {{{"g1", {"n1", "n2", "n3"}, "n1"}, {"g2", {"n3", "n4", "n5"}}}, StoreShape::kDeclared};
}

TEST(StoreShapes, AMajorityOfAllNodesNeedNotBeOneOfEachGroup) {
  const StoreShape shape = OverlappingGroups();
  EXPECT_EQ(shape.LosesMajority({"n1", "n4"}), nullptr);
  EXPECT_EQ(shape.LosesMajority({"n3", "n4"}), shape.Find("g2"));
  EXPECT_EQ(shape.Tolerates(), 1);
  EXPECT_EQ(StoreShape::OneGroup({"n1", "n2", "n3", "n4", "n5"}).Tolerates(), 2);
}

TEST(StoreShapes, NodesNameAGroupOnlyIfNoOtherHasThem) {
  const StoreShape shape = OverlappingGroups();
  EXPECT_EQ(shape.GroupWith({"n3", "n4"}), shape.Find("g2"));
  EXPECT_EQ(shape.GroupWith({"n3"}), nullptr);
  EXPECT_EQ(shape.GroupWith({"n1", "n4"}), nullptr);
}

TEST(StoreShapes, AHistoryHasOnlyTheChangesAndGivesEachShapeBack) {
  const StoreShape first = OverlappingGroups();
  StoreShape second = first;
  second.groups[1] = {"g3", {"n4", "n5"}, "n5", true};
  std::string text;
  for (const auto& events : {GroupEvents({}, first), GroupEvents(first, second)}) {
    for (const Json& event : events) text += "nemesis: info group " + DumpJson(event) + "\n";
  }
  const RecordedShape recorded = ParseNotation(text).course().shapes;
  EXPECT_EQ(recorded.changes().size(), 4U);
  EXPECT_FALSE(recorded.At(-1).grouped());
  EXPECT_EQ(recorded.At(1'000'000).groups, first.groups);
  EXPECT_EQ(recorded.Last().groups, second.groups);
}

}  // namespace
}  // namespace cleave
