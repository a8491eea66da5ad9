// Tests that a level means the same for lists and registers, with a history for each weak level.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

CheckOptions AtLevel(const char* level, std::vector<std::string> anomalies = {}) {
  CheckOptions options;
  options.consistency_models = {level};
  options.anomalies = std::move(anomalies);
  return options;
}

/// The verdict on a history of registers in which no version that is read replaced another one.
/// Lists must get the same.
std::string OfBothKinds(std::string history, const CheckOptions& options) {
  const Verdict verdict = ResultOf("rw-register", history, options).verdict;
  std::ranges::replace(history, 'w', 'a');
  std::erase(history, '=');
  EXPECT_EQ(ResultOf("append", history, options).verdict, verdict) << history;
  return VerdictName(verdict);
}

TEST(LevelJudge, EachWeakLevelDiffersFromItsNeighbour) {
  const char* const fork = "p0: wx1 ok | p1: wy1 ok | p2: rx=1ry ok | p3: ry=1rx ok";
  const struct {
    const char *history, *holds, *violated;
  } cases[] = {
      {"p0: wx1 fail | p1: rx=1 ok", "read-uncommitted", "read-committed"},
      {"p0: wx1wx2 ok | p1: rx=1 ok", "strong-read-uncommitted", "read-committed"},
      {"p0: rx=1wx1 ok", "read-uncommitted", "read-committed"},
      {"p0: wx1wy1 ok | p1: rx=1ry ok", "PL-2", "monotonic-atomic-view"},
      {"p0: wx1rx ok", "monotonic-atomic-view", "biswas-enea-read-committed"},
      {"p0: wx1wy1 ok | p1: ryrx=1 ok", "biswas-enea-read-committed", "read-atomic"},
      {"p0: wx1wy1 ok | p1: ryrx=1 ok", "monotonic-view", "consistent-view"},
      {"p0: wx1 ok | p1: rx=1wy1 ok | p2: ry=1rx ok", "update-atomic", "monotonic-view"},
      {"p0: rxwx1 ok | p1: rxwx2 ok", "monotonic-snapshot-read", "repeatable-read"},
      {"p0: rxwy1wz1 ok | p1: rywx1wz2 ok", "cursor-stability", "update-atomic"},
      {"p0: rxwy1 ok | p1: rywx1 ok", "forward-consistent-view", "update-serializable"},
      {fork, "update-serializable", "1SR"},
      {fork, "monotonic-view", "monotonic-snapshot-read"},
      {"p0: rx=1 ok | p1: wx1 ok", "session-serializable", "strong-read-committed"},
      {"p0: wx1 ok | p0: rx ok", "monotonic-reads", "read-your-writes"},
  };
  for (const auto& [history, holds, violated] : cases) {
    EXPECT_EQ(OfBothKinds(history, AtLevel(holds)), "valid") << history;
    EXPECT_EQ(OfBothKinds(history, AtLevel(violated)), "invalid") << history;
  }
}

TEST(LevelJudge, ARollbackAfterADirtyReadIsReadUncommitted) {
  const std::string history = "p0: ax1 | p1: rx1 ok | p0: fail | p0: ax2ay1 ok | p2: ax3ay2 ok | ";
  EXPECT_EQ(VerdictOf("append", history + "p1: rx23ry12 ok", AtLevel("PL-1")), "valid");
  EXPECT_EQ(VerdictOf("append", history + "p1: rx23ry21 ok", AtLevel("PL-1")), "G0");
}

TEST(LevelJudge, AnomaliesThatAreAskedForTakeEffect) {
  const char* const twice = "p0: wx1 ok | p1: rxrx=1 ok";
  EXPECT_EQ(OfBothKinds(twice, AtLevel("PL-2")), "valid");
  EXPECT_EQ(OfBothKinds(twice, AtLevel("PL-2", {"internal"})), "invalid");
  EXPECT_EQ(OfBothKinds("p0: wx1ry=1 ok | p1: wy1rx=1 ok", AtLevel("PL-1", {"G1c"})), "invalid");
  EXPECT_EQ(VerdictOf("append", "p0: rx12ax1 ok | p1: ax2 ok", AtLevel("PL-1", {"future-read"})),
            "future-read");
}

TEST(LevelJudge, TheEvidenceAgainstLinearizableKeysCitesTheList) {
  CheckOptions options = AtLevel("serializable");
  options.linearizable_keys = true;
  const CheckResult result = ResultOf("append", "p0: ax1 ok | p1: ax2 ok | p2: rx21 ok", options);
  EXPECT_EQ(result.anomalies.at(0).name, "cyclic-versions");
  EXPECT_THAT(result.anomalies[0].operations, testing::ElementsAre(0u, 1u, 2u));
}

TEST(LevelJudge, AWriteFollowsEveryEarlierReadOfItsSession) {
  const CheckResult result = ResultOf(
      "writes-follow-reads",
      "p2: w1 ok | p0: r=3 | p0: r=1 | p0: w2 ok | p3: w4 ok | p1: r=2 | p1: r=4 | p1: w3 ok");
  EXPECT_THAT(result.anomalies.at(0).explanation, testing::HasSubstr("form a cycle"));
  EXPECT_EQ(VerdictOf("writes-follow-reads", "p0: r=1 | p0: w1 ok"), "no-writes-follow-reads");
}

// p1 misses z after its own write of x. So in its view, p0 writes x later, and before y.
TEST(LevelJudge, ACausalHistoryNeedNotBePram) {
  const char* const history =
      "p0: z.w1 ok | p0: x.w1 ok | p0: y.w1 ok | p1: x.w2 ok | p1: z.r=nil | p1: y.r=1 | p1: x.r=2";
  EXPECT_EQ(VerdictOf("causal-consistency", history), "valid");
  EXPECT_EQ(VerdictOf("pram-consistency", history), "cycle");
}

}  // namespace
}  // namespace cleave
