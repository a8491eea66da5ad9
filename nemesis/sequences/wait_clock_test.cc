// Tests the waits for an application on a simulated time, in steps of 20 ms.
#include "nemesis/sequences/wait_clock.h"

#include <gtest/gtest.h>

#include "harness/base/random.h"
#include "harness/history/faster_time.h"

namespace cleave {
namespace {

constexpr int64_t kTick = 20 * kMillisecond, kUsualPatience = 120 * kSecond;

class SimulatedWait : public NodesTime {
 public:
  explicit SimulatedWait(int64_t lease = 0, bool possible = true, bool has_limit = false)
      : clock(book, lease, has_limit), possible_(possible) {
    clock.Use(this);
  }
  bool IsPossible() const override { return possible_; }
  bool SetRate(int to) override {
    if (possible_) rate = std::min(to, kHighestTimeRate);
    return possible_;
  }
  int64_t Lead() const override { return lead; }
  std::string Obstacle() const override { return possible_ ? "" : "it is impossible"; }

  void Step() {
    now += kTick;
    lead += (rate - 1) * kTick;
    clock.Tick(now);
  }
  WaitClock::Ending Look(int64_t patience = kUsualPatience, bool of_jobs = true) {
    Step();
    return clock.Await({.patience = patience, .of_jobs = of_jobs, .workers_work = true}, now);
  }
  WaitClock::Ending Finish(int64_t patience = kUsualPatience, bool of_jobs = true) {
    for (;;) {
      if (const auto ending = Look(patience, of_jobs); ending != WaitClock::kNotYet) return ending;
    }
  }
  void Record(const std::string& f, Json value, const std::string& node = "") {
    Event event;
    event.f = f;
    event.type = node.empty() ? EventType::kInfo : EventType::kOk;
    event.process = node.empty() ? kNemesis : 0;
    event.node = node;
    event.value = std::move(value);
    event.time = now;
    book.Take(event, false);
    clock.Take(event);
  }

  WorkBook book{kUsualPatience, {}, true};
  WaitClock clock;
  int64_t now = 0, lead = 0;
  int rate = 1;

 private:
  bool possible_;
};

TEST(WaitClock, AWaitCoversSixHoursOrTwoLeasesAndEndsAtTheNormalRate) {
  SimulatedWait usual;
  EXPECT_EQ(usual.Finish(), WaitClock::kOver);
  EXPECT_GE(usual.now + usual.lead, kLongestUsualTimeout);
  EXPECT_LT(usual.now, 35 * kSecond);
  EXPECT_EQ(usual.rate, 1);
  EXPECT_GE(usual.now - usual.clock.hurried(), 2 * kSecond);
  EXPECT_FALSE(usual.clock.holds_clients());

  SimulatedWait leased(kLongestUsualTimeout);
  EXPECT_EQ(leased.Finish(2 * kLongestUsualTimeout), WaitClock::kOver);
  EXPECT_GE(leased.now + leased.lead, 2 * kLongestUsualTimeout);
}

TEST(WaitClock, WorkEndsFasterTimeAndNoTimeoutSinceThenLastsUnderASecond) {
  Random random(1);
  for (int round = 0; round < 30; ++round) {
    SimulatedWait run;
    int64_t worked = 0;  // in the nodes' time
    while (run.Look() == WaitClock::kNotYet) {
      ASSERT_LE((run.rate - 1) * kSecond, run.now + run.lead - worked);
      if (random.Below(500) != 0) continue;
      run.Record("dequeue", 1, "n2");
      ASSERT_EQ(run.rate, 1);
      worked = run.now + run.lead;
    }
  }
}

TEST(WaitClock, InRealTimeOnlyANamedBoundProvesAnything) {
  EXPECT_EQ(SimulatedWait(0, false).Finish(), WaitClock::kUnproven);
  EXPECT_EQ(SimulatedWait(kSecond, false).Finish(), WaitClock::kOver);
  EXPECT_EQ(SimulatedWait(0, false, true).Finish(kSecond, false), WaitClock::kOver);
  EXPECT_EQ(SimulatedWait(0, false, true).Finish(kSecond, true), WaitClock::kUnproven);
}

TEST(WaitClock, AShortRecoveryTimeCallsNoJobLostEarly) {
  SimulatedWait run(0, true, true);
  EXPECT_EQ(run.Finish(kSecond), WaitClock::kOver);
  EXPECT_GE(run.now + run.lead, kLongestUsualTimeout);
}

TEST(WaitClock, TheTimeSlowsDownIfNobodyWaitsAnyMore) {
  SimulatedWait run;
  while (run.rate < 8) run.Look();
  for (int i = 0; i < 30; ++i) run.Step();
  EXPECT_EQ(run.rate, 1);
  EXPECT_FALSE(run.clock.holds_clients());
}

TEST(WaitClock, AnOutageOfAStoreBeginsAtTheNormalRateAndThenLastsMinutes) {
  SimulatedWait run;
  run.Record("start-kill", {{"nodes", {"n1"}}, {kHurryOfFault, 600'000}});
  while (run.now < 11 * kSecond) run.Step();
  EXPECT_EQ(run.lead, 0);
  while (run.now < 22 * kSecond) run.Step();
  EXPECT_GE(run.now + run.lead, 600 * kSecond);
  EXPECT_EQ(run.rate, 1);
}

TEST(WaitClock, APauseLastsUntilAnotherWorkerHasTakenOver) {
  constexpr int64_t kHour = 3600 * kSecond;
  SimulatedWait run;
  for (const int job : {0, 1, 2}) run.Record("enqueue", job, "n1");
  run.Record("dequeue", 0, "n2");
  run.Record("dequeue", 1, "n3");
  run.Record("start-pause", {{"nodes", {"n2"}}, {kHurryOfFault, 6 * 3'600'000}});
  while (run.now + run.lead < kHour) {
    run.Step();
    ASSERT_EQ(run.clock.HasFaultLastedEnough(run.now), false);
  }
  run.Record("dequeue", 2, "n3");
  while (run.clock.HasFaultLastedEnough(run.now) == false) run.Step();
  EXPECT_LT(run.now + run.lead, kHour + 60 * kSecond);
  EXPECT_LT(run.now, 15 * kSecond);
}

}  // namespace
}  // namespace cleave
