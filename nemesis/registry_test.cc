// How words and events find their rows, and whether the nemesis follows these rows.
#include "nemesis/registry.h"

#include <gtest/gtest.h>

#include "nemesis/fault_test_fixture.h"

namespace cleave {
namespace {

TEST(FaultRows, AWordAndAnEventWithAnyLabelHaveTheSameRow) {
  for (const FaultInfo& fault : Faults()) {
    EXPECT_EQ(ResolveFault(fault.name), &fault);
    for (const FaultInfo& row : fault.selectors) {
      EXPECT_EQ(ResolveFault(row.Word()), &row);
      EXPECT_EQ(std::ranges::count(fault.shapes, row.selector), 1) << row.Word();
    }
    for (const std::string& shape : fault.shapes) {
      for (const char* label : {"", "#2", "#log", "#a:kill"}) {
        const auto start = FaultOperation::Parse("start-" + fault.name + label);
        EXPECT_EQ(ResolveFault(*start, {{"shape", shape}}), ResolveFault(fault.name + ":" + shape));
      }
    }
  }
  EXPECT_EQ(ResolveFault("nothing:kill"), nullptr);
}

TEST(FaultRows, ASelectorChangesOnlyItsOwnTraitsAndNeeds) {
  EXPECT_TRUE(ResolveFault("storm:leaders")->Has(kSendsRequests));
  EXPECT_FALSE(ResolveFault("storm:strikes")->Has(kSendsRequests));
  EXPECT_EQ(ResolveFault("crash-point", {{"shape", "leader"}, {"how", "kill"}})->also_needs, "");
  EXPECT_TRUE(ResolveFault("crash-point:leader")->Has(kHasFallback));
  EXPECT_FALSE(ResolveFault("crash-point:power-loss")->Has(kHasFallback));
  EXPECT_TRUE(ResolveFault("stall-point", {{"lines", "won"}})->Has(kInBackground));
  EXPECT_FALSE(ResolveFault("stall-point:file")->Has(kInBackground));
}

TEST(FaultRows, EachStartGetsTheMakerOfItsSelector) {
  FaultInfo fault = *FindFault("pause");
  FaultInfo& all = AddSelectorRow(&fault, "all");
  all.make = FindFault("kill")->make;
  all.separate = true;
  Harm harm(3, 1, {}, {&fault, 1});
  harm.Do("start-pause", R"({"shape": "all"})");
  EXPECT_FALSE(harm.cluster.node(0).Running());
  harm.Do("stop-pause");
  harm.Do("start-pause", R"({"nodes": ["n1"]})");
  EXPECT_TRUE(harm.cluster.node(0).Running());
}

}  // namespace
}  // namespace cleave
