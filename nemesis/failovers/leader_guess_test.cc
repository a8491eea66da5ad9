// Tests the rules by which the leader is guessed.
#include "nemesis/failovers/leader_guess.h"

#include <gtest/gtest.h>

#include "nemesis/recording_cluster.h"

namespace cleave {
namespace {

TEST(LeaderGuess, OnlyANodeThatSendsClearlyMoreIsTheLoudest) {
  EXPECT_EQ(LoudestNode({50, 95, 48}), 1u);
  EXPECT_EQ(LoudestNode({50, 55, 0}), std::nullopt);
  EXPECT_EQ(LoudestNode({0, 0, 0}), std::nullopt);
}

TEST(LeaderGuess, ALateAnswerOfADeposedLeaderChangesNothing) {
  RecordingCluster cluster{3};
  LeaderGuess guess(cluster, true);
  int64_t time = 0;
  const auto changes = [&](int node, EventType type) {
    Event event;
    event.process = node;
    event.node = "n" + std::to_string(node);
    event.type = type;
    event.f = "write";
    event.time = ++time;
    return guess.Take(event);
  };
  for (const int node : {1, 2, 3}) EXPECT_FALSE(changes(node, EventType::kInvoke));
  EXPECT_TRUE(changes(2, EventType::kOk));
  EXPECT_FALSE(changes(1, EventType::kOk));
  EXPECT_FALSE(changes(3, EventType::kFail));
}

}  // namespace
}  // namespace cleave
