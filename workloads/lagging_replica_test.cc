// The final polls of a log wait for a replica that lags, and long enough for the checkers.
#include <gtest/gtest.h>

#include <map>

#include "harness/history/convergence.h"
#include "workloads/simulated_test.h"

namespace cleave {
namespace {

constexpr int64_t kRecoveryTimeOfLog = 2 * kConvergenceTime;

/// The time from each thread's first final read to its last. Thread 1 sees nothing before `until`.
std::map<int, int64_t> TimesOfFinalPolls(int64_t until) {
  WorkloadOptions options;
  options.reads_may_lag = true;
  options.recovery_time = kRecoveryTimeOfLog;
  const Workload workload = FindWorkload("log")->make(options);
  workload.on_result(0, "send", "k1", Json::array({5, 0}));
  std::map<int, int64_t> first, times;
  FinalInvocations(workload, [&](const SimulatedEvent& read) {
    const bool there = read.op.key == "k1" && read.op.value <= 5;
    const bool seen = there && (read.thread != 1 || read.time >= until);
    workload.on_result(read.thread, read.op.f, read.op.key, ParseJson(seen ? "[[5,0]]" : "[]"));
    const SimulatedAnswer answer;
    first.emplace(read.thread, read.time + answer.latency);
    times[read.thread] = read.time - first[read.thread];
    return answer;
  });
  return times;
}

TEST(LaggingReplica, IsPolledUntilItCatchesUpOrTheRecoveryTimeIsOver) {
  const auto late = TimesOfFinalPolls(2 * kSecond);
  EXPECT_EQ(late.size(), 5u);
  EXPECT_LT(late.at(0), kSecond);
  EXPECT_GT(late.at(1), kSecond);
  EXPECT_LT(late.at(1), 3 * kSecond);
  const auto never = TimesOfFinalPolls(INT64_MAX);
  EXPECT_GE(never.at(1), kRecoveryTimeOfLog);
  EXPECT_LT(never.at(1), kRecoveryTimeOfLog + kSecond);
}

}  // namespace
}  // namespace cleave
