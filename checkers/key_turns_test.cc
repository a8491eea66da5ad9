// Tests how keys share the time, mostly on a simulated clock.
#include "checkers/key_turns.h"

#include <gmock/gmock.h>

#include <numeric>

#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

/// Each key needs a turn of so many seconds, and the timeout is a minute.
struct SimulatedTurns {
  explicit SimulatedTurns(const std::vector<int>& needs, size_t invalid = SIZE_MAX) {
    std::vector<size_t> keys(needs.size());
    std::iota(keys.begin(), keys.end(), 0);
    const StepClock clock;
    const auto judge = [&](const KeyTurn& turn) {
      const Budget::Duration need = std::chrono::seconds(needs[turn.key]);
      const Budget::Duration spent = std::min(need, std::max(turn.budget.Left(), {}));
      turn.budget.Over(spent / StepClock::kStep);
      if (spent < need) return KeyTurn::End::kOutOfTime;
      decided.push_back(turn.key);
      return turn.key == invalid ? KeyTurn::End::kViolation : KeyTurn::End::kDone;
    };
    TakeTurns(keys, Budget(std::chrono::minutes(1)), 1, judge);
    seconds = std::chrono::floor<std::chrono::seconds>(StepClock::kStep * clock.steps()).count();
  }

  std::vector<size_t> decided;
  uint64_t seconds;
};

TEST(KeyTurns, HardKeysGetLittleTimeAroundAPlainViolation) {
  std::vector<int> needs(50, 1000);
  needs.push_back(0);
  const SimulatedTurns turns(needs, 50);
  EXPECT_THAT(turns.decided, testing::ElementsAre(50));
  EXPECT_LT(turns.seconds, 5u);
}

TEST(KeyTurns, TurnsGrowUntilTheTimeout) {
  const SimulatedTurns turns({1000, 20, 2});
  EXPECT_THAT(turns.decided, testing::ElementsAre(2, 1));
  EXPECT_EQ(turns.seconds, 60u);
}

TEST(KeyTurns, TheOnlyHardKeyGetsTheRestOfTheTime) {
  EXPECT_EQ(SimulatedTurns({59}).seconds, 59u);
  EXPECT_THAT(SimulatedTurns({59, 0}).decided, testing::ElementsAre(1, 0));
}

TEST(KeyTurns, AnInvalidResultListsItsUndecidedKeys) {
  std::string calls, returns;
  for (int i = 0; i < 40; ++i) {
    calls += "p" + std::to_string(i) + ": hard.enqueue(" + std::to_string(i / 2) + ") | ";
    returns += "p" + std::to_string(i) + ": ok | ";
  }
  CheckOptions options;
  options.timeout = std::chrono::milliseconds(20);
  const CheckResult result = ResultOf(
      "fifo-queue", calls + returns + "p0: hard.dequeue()=77 | p0: easy.dequeue()=1", options);
  EXPECT_EQ(result.reason, "1 of 2 keys are not linearizable; key \"hard\" is undecided");
  EXPECT_EQ(result.data.at("undecided-keys"), Json::array({"hard"}));
  EXPECT_EQ(result.data.at("operations"), 42);
}

}  // namespace
}  // namespace cleave
