// Tests the stored form of an anomaly's context.
#include "harness/record/anomaly_context.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(AnomalyContexts, AreWrittenAsTheyWereRead) {
  const Json stored = ParseJson(R"({"faults": ["kill"], "near": [], "fate": "on one node"})");
  const AnomalyContext context = ContextOf(stored);
  EXPECT_EQ(context.fate, AnomalyContext::Fate::kOnOneNode);
  EXPECT_FALSE(context.requests);
  Json again;
  AddContext(context, &again);
  EXPECT_EQ(again, stored);
}

TEST(AnomalyContexts, TellNoFaultFromNoRecord) {
  EXPECT_FALSE(ContextOf(nullptr).faults);
  EXPECT_TRUE(ContextOf(ParseJson(R"({"faults": []})")).faults);
}

}  // namespace
}  // namespace cleave
