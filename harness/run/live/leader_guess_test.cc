// Which traffic shows a leader, on generated stores.
#include "harness/run/live/leader_guess.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"

namespace cleave {
namespace {

class GuessedStore {
 public:
  explicit GuessedStore(const std::vector<std::string>& roles) : nodes_(std::ssize(roles)) {
    std::map<int, std::string> by_node;
    for (int node = 0; node < nodes_; ++node) by_node[node] = roles[node];
    guess = LeaderGuess(by_node);
  }
  /// `packets` says how many each of two nodes sends the other.
  void Talk(const std::function<int64_t(int, int)>& packets) {
    for (int a = 0; a < nodes_; ++a) {
      for (int b = 0; b < a; ++b) {
        const int64_t count = packets(a, b);
        traffic_[{a, b}].passed += count;
        traffic_[{b, a}].passed += count;
      }
    }
    EXPECT_TRUE(guess.Sample(traffic_));
  }

  LeaderGuess guess;

 private:
  const int64_t nodes_;
  LeaderGuess::Traffic traffic_;
};

TEST(LeaderGuess, OnlyANodeThatSendsClearlyMoreIsTheLoudest) {
  EXPECT_EQ(LoudestNode({50, 95, 48}), 1u);
  EXPECT_EQ(LoudestNode({50, 55, 0}), std::nullopt);
  EXPECT_EQ(LoudestNode({0, 0, 0}), std::nullopt);
}

TEST(LeaderGuess, FollowsTheCentreOfAStar) {
  for (Random random(1); random.Chance(0.995);) {
    const auto nodes = random.Between(3, 7);
    GuessedStore store{std::vector<std::string>(nodes)};
    for (int term = 0; term < 5; ++term) {
      const auto leader = random.Between(0, nodes - 1);
      store.Talk([&](int a, int b) {
        return a == leader || b == leader ? random.Between(80, 120) : random.Between(0, 8);
      });
      ASSERT_EQ(store.guess.leader(), leader);
    }
  }
}

TEST(LeaderGuess, ABusyShardIsNoLeaderEvenIfAPartitionMakesItAHub) {
  for (Random random(1); random.Chance(0.995);) {
    const auto nodes = random.Between(3, 7);
    GuessedStore store{std::vector<std::string>(nodes)};
    for (int sample = 0; sample < 10; ++sample) {
      const auto busy = random.Between(0, nodes - 1);
      const bool cut = sample >= 2 && random.Chance(0.5);
      store.Talk([&](int a, int b) {
        return a == busy || b == busy ? random.Between(100, 150) : cut ? 0 : random.Between(40, 90);
      });
      ASSERT_EQ(store.guess.leader(), std::nullopt);
      ASSERT_TRUE(store.guess.refuted());
    }
  }
}

TEST(LeaderGuess, NeitherADatabaseNorItsWorkersLead) {
  GuessedStore stack({"database", "worker", "worker", "worker"});
  for (const int busy : {1, 2, 3}) {
    stack.Talk([busy](int a, int b) { return b != 0 ? 0 : a == busy ? 300 : 60; });
    EXPECT_EQ(stack.guess.leader(), std::nullopt);
    EXPECT_TRUE(stack.guess.refuted());
  }
}

TEST(LeaderGuess, AFewRequestsThroughOneNodeProveNothing) {
  GuessedStore store({"", "", ""});
  store.Talk([](int, int b) { return b == 0 ? 20 : 0; });
  EXPECT_FALSE(store.guess.shown() || store.guess.refuted());
  store.Talk([](int, int) { return 20; });
  EXPECT_TRUE(store.guess.refuted());
}

TEST(LeaderGuess, TwoNodesThatTalkProveNothing) {
  GuessedStore store({"", "", ""});
  store.Talk([](int a, int b) { return a == 1 && b == 0 ? 100 : 0; });
  EXPECT_FALSE(store.guess.shown() || store.guess.refuted());
  store.Talk([](int, int b) { return b == 0 ? 100 : 0; });
  EXPECT_EQ(store.guess.leader(), 0);
}

}  // namespace
}  // namespace cleave
