// Tests of how the checker set compares the last reads of different nodes.
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

std::string ReplicaAnomalies(const std::string& reads, const char* promise = "linearizable") {
  CheckOptions options;
  options.consistency_models = {promise};
  const CheckResult result = ResultOf("set", "p0@n1: a1 ok | p0@n1: a2 ok |" + reads, options);
  std::string names = VerdictName(result.verdict);
  for (const Anomaly& anomaly : result.anomalies) names += " " + anomaly.name;
  return names;
}

TEST(SetReplicas, OneThatLacksElementsHasDivergedWhicheverIsReadLast) {
  EXPECT_EQ(ReplicaAnomalies("p0@n1: r=[1,2] | p1@n2: r=[1]"), "invalid diverged");
  EXPECT_EQ(ReplicaAnomalies("p1@n2: r=[1] | p0@n1: r=[1,2]"), "invalid diverged");
}

TEST(SetReplicas, WhatAllLackIsLostAndWhatComesBackWasStale) {
  EXPECT_EQ(ReplicaAnomalies("p0@n1: r=[1] | p1@n2: r=[1]"), "invalid lost");
  EXPECT_EQ(ReplicaAnomalies("p1@n2: r=[1] | p0@n1: r=[1,2] | p1@n2: r=[1,2]"), "invalid stale");
}

TEST(SetReplicas, AnEarlyFinalReadDoesNotAcquitAnElementThatVanishes) {
  const std::string final = R"(nemesis: info phase {"phase":"final"} |)";
  const std::string early = "p0@n1: r=[1,2] | p1@n2: r=[1] |";
  EXPECT_EQ(ReplicaAnomalies(final + early + "p2@n1: r=[1]", "sequential"), "invalid lost");
  EXPECT_EQ(ReplicaAnomalies(final + early + "p2@n2: r=[1]", "sequential"), "valid");
  EXPECT_EQ(ReplicaAnomalies(early + final + "p1@n2: r=[1]", "sequential"), "invalid lost");
  EXPECT_EQ(ReplicaAnomalies("p1: r=[1,2] | p1: r=[1]", "read-committed"), "invalid lost");
}

TEST(SetReplicas, ALostElementDoesNotHideThatAFinalReadLacksAnother) {
  const CheckResult result =
      ResultOf("eventual-set", "p0: a1 ok | p0: a2 ok | p0: r=[2] | p1: r=[]", CheckOptions());
  EXPECT_EQ(result.data["lost"], 1);
  EXPECT_EQ(result.data["diverged"], 1);
}

TEST(SetReplicas, AnAddOfUnknownOutcomeMayHappenBetweenTheReads) {
  EXPECT_EQ(ReplicaAnomalies("p2@n1: a3 info | p0@n1: r=[1,2] | p1@n2: r=[1,2,3]"), "valid");
}

TEST(SetReplicas, OneThatMayLagHasDivergedOnlyAfterItsTime) {
  const std::string lags = R"(nemesis: info phase {"phase":"final"} |)"
                           "p0@n1: r=[1,2] | p1@n2: r=[1] |";
  EXPECT_EQ(ReplicaAnomalies(lags + "+19000ms | p1@n2: r=[1]", "sequential"), "valid");
  EXPECT_EQ(ReplicaAnomalies(lags + "+20000ms | p1@n2: r=[1]", "sequential"), "invalid diverged");
}

}  // namespace
}  // namespace cleave
