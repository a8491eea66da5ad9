// The audit takes leaders away only by a kind of fault that the store must survive.
#include "harness/plan/plan_audit.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

AuditPlan::Handover HandoverAmong(std::vector<std::string> faults,
                                  const std::vector<std::string>& avoid = {}) {
  TestOptions options;
  options.nemesis = std::move(faults);
  return HandoverOfRun(options, avoid);
}

TEST(Handover, IsTheGentlestKindOfFaultThatTheRunHas) {
  EXPECT_EQ(HandoverAmong({"kill", "pause", "storm:strikes"}), AuditPlan::Handover::kPartition);
  EXPECT_EQ(HandoverAmong({"kill", "pause:one"}), AuditPlan::Handover::kPause);
  EXPECT_EQ(HandoverAmong({"crash-point"}), AuditPlan::Handover::kKill);
  EXPECT_EQ(HandoverAmong({"damage"}), AuditPlan::Handover::kKill);
  EXPECT_EQ(HandoverAmong({"disk-full"}), AuditPlan::Handover::kShutdown);
  EXPECT_EQ(HandoverAmong({"clock", "delay"}), AuditPlan::Handover::kNone);
}

TEST(Handover, IsNoFaultThatTheTargetAvoids) {
  EXPECT_EQ(HandoverAmong({"partition:bridge"}, {"partition:leader"}), AuditPlan::Handover::kNone);
  EXPECT_EQ(HandoverAmong({"kill:one"}, {"kill:majority"}), AuditPlan::Handover::kNone);
}

}  // namespace
}  // namespace cleave
