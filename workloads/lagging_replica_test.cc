// The final reads of log and set wait for a replica that lags, and long enough for the checkers.
#include <gtest/gtest.h>

#include <map>

#include "harness/history/convergence.h"
#include "workloads/simulated_test.h"

namespace cleave {
namespace {

/// The time from each thread's first final read to its last. Thread 1 sees nothing before `until`.
std::map<int, int64_t> TimesOfFinalReads(const std::string& name, int64_t until) {
  WorkloadOptions options;
  options.reads_may_lag = true;
  const Workload workload = FindWorkload(name)->make(options);
  workload.on_result(0, "send", "k1", Json::array({5, 0}));
  std::map<int, int64_t> first, times;
  FinalInvocations(workload, [&](const SimulatedEvent& read) {
    const bool there = name == "set" || (read.op.key == "k1" && read.op.value <= 5);
    const bool seen = there && (read.thread != 1 || read.time >= until);
    workload.on_result(read.thread, read.op.f, read.op.key, ParseJson(seen ? "[[5,0]]" : "[]"));
    const SimulatedAnswer answer;
    first.emplace(read.thread, read.time + answer.latency);
    times[read.thread] = read.time - first[read.thread];
    return answer;
  });
  return times;
}

TEST(LaggingReplica, IsReadUntilItCatchesUpOrHasDiverged) {
  for (const char* name : {"log", "set"}) {
    const auto late = TimesOfFinalReads(name, 2 * kSecond);
    EXPECT_EQ(late.size(), 5u) << name;
    EXPECT_LT(late.at(0), kSecond) << name;
    EXPECT_GT(late.at(1), kSecond) << name;
    EXPECT_LT(late.at(1), 3 * kSecond) << name;
    const auto never = TimesOfFinalReads(name, INT64_MAX);
    EXPECT_GE(never.at(1), kConvergenceTime) << name;
    EXPECT_LT(never.at(1), kConvergenceTime + kSecond) << name;
  }
}

TEST(LaggingReplica, AnAddThatNoReplicaShowsGetsTimeToo) {
  WorkloadOptions options;
  options.reads_may_lag = true;
  const Workload workload = FindWorkload("set")->make(options);
  workload.on_result(0, "add", nullptr, 7);
  int64_t last = 0;
  FinalInvocations(workload, [&](const SimulatedEvent& read) {
    workload.on_result(read.thread, read.op.f, read.op.key, Json::array());
    last = read.time;
    return SimulatedAnswer();
  });
  EXPECT_GE(last, kLongestLag);
  EXPECT_LT(last, 2 * kLongestLag);
}

}  // namespace
}  // namespace cleave
