// Tests runs that are judged while they go on.
#include <gtest/gtest.h>

#include "harness/controller/phases/whole_run_test.h"

namespace cleave {
namespace {

class OnlineStop : public TestTest {
 protected:
  /// Only a violation ends the run.
  OnlineStop() {
    setup_.options.ops = 0;
    setup_.options.time_limit = 3600 * kSecond;
    setup_.options.rate = 100;
    setup_.online = [this](uint64_t bytes, auto) -> asio::awaitable<VerdictSoFar> {
      sizes_.push_back(bytes);
      co_return check_();
    };
  }

  static VerdictSoFar Found(const std::string& name) {
    return {.violation = name + " at event 9", .early = {name, 9}};
  }

  std::function<VerdictSoFar()> check_ = [] { return Found("stale-read"); };
  std::vector<uint64_t> sizes_;
};

TEST_F(OnlineStop, StopsAtTheFirstViolationAndHeals) {
  check_ = [this] { return sizes_.size() < 2 ? VerdictSoFar{.valid = true} : Found("stale-read"); };
  const TestOutcome outcome = Run();
  EXPECT_EQ(outcome.violation, "stale-read at event 9");
  EXPECT_EQ(outcome.error, "");
  EXPECT_EQ(sizes_.size(), 2u) << "nothing is judged after it";
  EXPECT_TRUE(nemesis_.Active().empty());
  ExpectAllStopped();
}

TEST_F(OnlineStop, ACheckGetsOnlyWholeLines) {
  Run();
  std::ifstream history(directory_.history());
  EXPECT_EQ(history.seekg(static_cast<std::streamoff>(sizes_.at(0)) - 1).get(), '\n');
}

// Without final reads, the checker of sets called elements lost that only the last reader had not
// seen, because it was cut off.
TEST_F(OnlineStop, FinalReadsFollowALossAlsoIfTheRunShouldEndAtIt) {
  setup_.ends_at = {"lost"};
  check_ = [] { return Found("lost"); };
  Run();
  EXPECT_EQ(Count("read", "ok"), 3);
  EXPECT_EQ(Phases().back(), "done");
}

TEST_F(OnlineStop, ACheckThatThrowsIsRepeated) {
  check_ = [this] {
    if (sizes_.size() == 1) throw std::runtime_error("no memory");
    return Found("stale-read");
  };
  const TestOutcome outcome = Run();
  EXPECT_EQ(outcome.error, "");
  EXPECT_EQ(outcome.violation, "stale-read at event 9");
}

TEST_F(OnlineStop, GoesOnAfterAViolationWithKeepGoing) {
  setup_.options.keep_going = true;
  setup_.options.ops = 100;
  const TestOutcome outcome = Run();
  EXPECT_EQ(outcome.violation, "stale-read at event 9");
  EXPECT_GE(outcome.counts.invoked, 100);
}

}  // namespace
}  // namespace cleave
