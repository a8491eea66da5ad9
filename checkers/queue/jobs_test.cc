// Tests of jobs.h.
#include "checkers/queue/jobs.h"

#include <gmock/gmock.h>

#include "checkers/testing/verdict_of.h"
#include "harness/base/random.h"

namespace cleave {
namespace {

std::string JobsSay(const std::string& history, const char* promise = "at-least-once") {
  CheckOptions options;
  options.consistency_models = {promise};
  return VerdictOf("jobs", history, options);
}

TEST(Jobs, AMissingJobIsAnAnomalyOnlyAfterTheWorkersHaveHadTheirTime) {
  const std::string jobs = "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1";
  EXPECT_EQ(JobsSay(jobs), "unknown");
  EXPECT_EQ(JobsSay(jobs + " | p2: drain() info"), "unknown");
  EXPECT_EQ(JobsSay(jobs + " | p2: drain()=[]"), "never-ran");
  EXPECT_EQ(JobsSay(jobs + " | p2: drain() | p1: dequeue()=2 | p2: =[]"), "valid");
}

TEST(Jobs, AWorkerThatDiesWithItsLockDoesNotCount) {
  const std::string second = "p1: a.acquire() ok | p1: a.release() ok";
  EXPECT_EQ(JobsSay("p0: a.acquire() ok | " + second), "valid");
  EXPECT_EQ(JobsSay("p0: a.acquire() ok | " + second + " | p0: a.release() ok"), "two-holders");
  EXPECT_EQ(JobsSay("p0: b.acquire() ok | " + second + " | p0: b.release() ok"), "valid");
  EXPECT_EQ(JobsSay("p0: enqueue(1) ok | p0: a.acquire() ok"), "unknown");
}

TEST(Jobs, EachJobIsJudgedByItsOutcomeAndItsRunsAmongAnyOthers) {
  Random random(1);
  for (const std::string outcome : {"ok", "info", "fail"}) {
    for (int runs = 0; runs < 12; ++runs) {
      std::string history = "p0: enqueue(0) ok | p1: enqueue(99) " + outcome;
      for (int64_t other = random.Between(0, 5); other > 0; --other) {
        history += " | p0: enqueue(" + std::to_string(other) +
                   ") ok | p2: dequeue()=" + std::to_string(other);
      }
      for (int run = 0; run < runs % 4; ++run) history += " | p2: dequeue()=99";
      history += " | p2: dequeue()=0 | p3: drain()=[]";
      std::string expected = "valid";
      if (outcome == "ok" && runs % 4 == 0) expected = "never-ran";
      if (outcome == "fail" && runs % 4 > 0) expected = "unexpected";
      EXPECT_EQ(JobsSay(history), expected) << history;
      if (outcome != "fail" && runs % 4 > 1) expected = "ran-twice";
      EXPECT_EQ(JobsSay(history, "exactly-once"), expected) << history;
    }
  }
}

}  // namespace
}  // namespace cleave
