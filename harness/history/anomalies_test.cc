// Tests how names find their rows.
#include "harness/history/anomalies.h"

#include <gtest/gtest.h>

#include "harness/history/verdict.h"

namespace cleave {
namespace {

TEST(AnomalyTable, AUsersOwnAnomalyIsWrongDataAndNothingElse) {
  const AnomalyInfo own = AnomalyNamed("lost-my-hat");
  EXPECT_EQ(own.name, "");
  EXPECT_EQ(own.traits, 0U);
  EXPECT_EQ(own.severity, Severity::kWrongData);
  EXPECT_EQ(KindOfName("lost-my-hat", {}), "lost-my-hat");
}

TEST(AnomalyTable, AFindingHasTheFamiliesOfItsKind) {
  EXPECT_EQ(FamiliesOf("lost", KindOfName("lost", {})), kLosesWrites);
  EXPECT_EQ(FamiliesOf("G2-item", "write skew"), kBreaksIsolation);
  EXPECT_EQ(FamiliesOf("G2-item", "read-only anomaly"), kBreaksIsolation);
  EXPECT_EQ(FamiliesOf("diverged", "diverged in members"), 0U);
}

TEST(AnomalyTable, ACycleThatNeedsRealTimeKeepsItsShapeButIsAWrongAnswer) {
  EXPECT_EQ(AnomalyNamed("G-single-item-realtime").shape, "G-single");
  EXPECT_EQ(FamiliesOf("G2-item-process", "write skew"), kAnswersWrongly);
  EXPECT_LT(RankOfShape(AnomalyNamed("G0-process")), RankOfShape(AnomalyNamed("G2-item")));
  EXPECT_EQ(RankOfShape(AnomalyNamed("G1a")), SIZE_MAX);
}

TEST(AnomalyTable, ANamesOwnRowComesBeforeThatOfItsBeginning) {
  EXPECT_EQ(AnomalyNamed("non-serializable").name, "non-");
  EXPECT_EQ(AnomalyNamed("non-linearizable").name, "non-linearizable");
}

}  // namespace
}  // namespace cleave
