// Tests of the checkers queue and total-queue. Each test states one fact, and the last one compares
// random queues with brute force.
#include "checkers/queue/queue.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/asked_histories.h"
#include "checkers/testing/random_history.h"
#include "checkers/testing/verdict_of.h"

namespace cleave {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

TEST(Queue, ElementsMayComeOutInAnyOrder) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=2"), "valid");
}

TEST(Queue, AnElementThatNobodyEnqueuedIsUnexpected) {
  const CheckResult result = ResultOf("queue", "p0: enqueue(1) ok | p1: dequeue()=2");
  EXPECT_EQ(result.anomalies.at(0).name, "unexpected");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(1));
}

TEST(Queue, AnElementWhoseEnqueueFailedIsUnexpected) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) fail | p1: dequeue()=1"), "unexpected");
}

TEST(Queue, AnElementThatComesOutBeforeItsEnqueueIsCalledIsUnexpected) {
  EXPECT_EQ(VerdictOf("queue", "p1: dequeue()=1 | p0: enqueue(1) ok"), "unexpected");
}

TEST(Queue, AnElementMayComeOutWhileItsEnqueueIsOpen) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) | p1: dequeue()=1 | p0: ok"), "valid");
}

TEST(Queue, ACrashedEnqueueMayHavePutItsElement) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) info | p1: dequeue()=1"), "valid");
}

TEST(Queue, AnElementThatComesOutTwiceIsDuplicated) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) ok | p1: dequeue()=1 | p1: dequeue()=1"),
            "duplicated");
}

TEST(Queue, AnElementEnqueuedTwiceMayComeOutTwice) {
  EXPECT_EQ(VerdictOf("queue",
                      "p0: enqueue(1) ok | p0: enqueue(1) ok | p1: dequeue()=1 | p1: dequeue()=1"),
            "valid");
}

TEST(Queue, EachKeyIsAQueueOfItsOwn) {
  EXPECT_EQ(VerdictOf("queue", "p0: x.enqueue(1) ok | p1: y.dequeue()=1"), "unexpected");
}

TEST(Queue, IfNothingComesOutTheVerdictIsUnknown) {
  EXPECT_EQ(VerdictOf("queue", "p0: enqueue(1) ok | p1: dequeue() info"), "unknown");
}

TEST(TotalQueue, IsValidIfEveryElementComesOut) {
  EXPECT_EQ(VerdictOf("total-queue",
                      "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1 | p1: drain()=[2]"),
            "valid");
}

TEST(TotalQueue, AnAcknowledgedElementThatADrainDoesNotFindIsLost) {
  const CheckResult result = ResultOf(
      "total-queue", "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1 | p1: drain()=[]");
  EXPECT_EQ(result.anomalies.at(0).name, "lost");
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(1, 3));
  EXPECT_THAT(result.anomalies[0].explanation, HasSubstr("never came out"));
  EXPECT_EQ(result.data["lost-elements"], Json::array({2}));
}

TEST(TotalQueue, ADequeueThatFoundTheQueueEmptyCountsLikeADrain) {
  EXPECT_EQ(VerdictOf("total-queue", "p0: enqueue(1) ok | p1: dequeue() saw=[]"), "lost");
  EXPECT_EQ(VerdictOf("total-queue", "p0: enqueue(1) ok | p1: dequeue() fail empty"), "lost");
  EXPECT_EQ(VerdictOf("total-queue", "p0: enqueue(1) ok | p1: dequeue() fail timeout"), "unknown");
}

TEST(TotalQueue, AnElementThatIsStillInTheQueueIsNotLost) {
  const CheckResult result =
      ResultOf("total-queue", "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue()=1");
  EXPECT_EQ(result.verdict, Verdict::kUnknown);
  EXPECT_THAT(result.reason, HasSubstr("no drain"));
}

TEST(TotalQueue, ADrainBeforeTheAcknowledgementMayMissTheElement) {
  EXPECT_EQ(
      VerdictOf("total-queue", "p0: enqueue(2) ok | p0: enqueue(1) | p1: drain()=[2] | p0: ok"),
      "unknown");
}

TEST(TotalQueue, ACrashedDequeueMayHaveTakenOneElement) {
  const CheckResult valid =
      ResultOf("total-queue",
               "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue() info | p2: drain()=[2]");
  EXPECT_EQ(valid.verdict, Verdict::kValid);
  EXPECT_EQ(valid.data["excused"], 1);
  EXPECT_THAT(valid.reason, testing::HasSubstr("1 of the 2 acknowledged ones never came out"));
  EXPECT_EQ(valid.unchecked.size(), 1u);
}

TEST(TotalQueue, ACrashedDequeueDoesNotExcuseTwoElements) {
  const CheckResult result = ResultOf(
      "total-queue", "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: dequeue() info | p2: drain()=[]");
  EXPECT_EQ(result.anomalies.at(0).name, "lost");
  EXPECT_EQ(result.anomaly_count, 1u);
  EXPECT_THAT(result.anomalies[0].operations, ElementsAre(0, 1, 2, 3));
}

TEST(TotalQueue, ACrashedDrainMayHaveTakenEverything) {
  EXPECT_EQ(VerdictOf("total-queue",
                      "p0: enqueue(1) ok | p0: enqueue(2) ok | p1: drain() info | p2: drain()=[2]"),
            "unknown");
}

TEST(TotalQueue, ACrashedEnqueueThatComesOutIsRecovered) {
  const CheckResult result = ResultOf("total-queue", "p0: enqueue(1) info | p1: drain()=[1]");
  EXPECT_EQ(result.verdict, Verdict::kValid);
  EXPECT_EQ(result.data["recovered"], 1);
}

TEST(TotalQueue, ACrashedEnqueueNeedNotComeOut) {
  EXPECT_EQ(VerdictOf("total-queue", "p0: enqueue(2) ok | p0: enqueue(1) info | p1: drain()=[2]"),
            "valid");
}

TEST(TotalQueue, OutOfMemoryIsUnknown) {
  CheckOptions options;
  options.memory = 10;
  EXPECT_THAT(ResultOf("total-queue", "p0: enqueue(1) ok | p1: dequeue()=1", options).reason,
              HasSubstr("out of memory"));
}

/// The parts of a queue's history that the oracle needs.
struct QueueParts {
  struct Out {
    ValueId value;
    Position ret;
  };
  std::vector<const Operation*> enqueues;  // that did not fail
  std::vector<Out> outs;
  uint32_t crashed_dequeues = 0;
  bool crashed_drain = false;
  Position last_look = 0;  // the last call of an operation that found the queue empty

  explicit QueueParts(const History& history) {
    for (const Operation& op : history.operations()) {
      const bool ok = op.outcome == Outcome::kOk;
      if (op.function == kEnqueue) {
        if (op.outcome != Outcome::kFail) enqueues.push_back(&op);
      } else if (op.outcome == Outcome::kInfo) {
        (op.function == kDrain) ? crashed_drain = true : (++crashed_dequeues, true);
      } else if (op.function == kDrain && ok) {
        for (const ValueId v : history.values().Elements(op.output)) outs.push_back({v, op.ret});
        last_look = std::max(last_look, op.call);
      } else if (ok) {
        outs.push_back({op.output, op.ret});
      } else if (op.has_observed) {
        last_look = std::max(last_look, op.call);
      }
    }
  }

  /// Tries every way to match the elements that came out, from `out` on, with enqueues. Returns the
  /// smallest number of acknowledged elements that are missing, or UINT32_MAX if no way fits.
  uint32_t LeastMissing(size_t out, std::vector<bool>* used) const {
    if (out == outs.size()) {
      uint32_t missing = 0;
      for (size_t e = 0; e < enqueues.size(); ++e) {
        missing +=
            !(*used)[e] && enqueues[e]->outcome == Outcome::kOk && enqueues[e]->ret < last_look;
      }
      return missing;
    }
    uint32_t least = UINT32_MAX;
    for (size_t e = 0; e < enqueues.size(); ++e) {
      if ((*used)[e] || enqueues[e]->input != outs[out].value ||
          enqueues[e]->call > outs[out].ret) {
        continue;
      }
      (*used)[e] = true;
      least = std::min(least, LeastMissing(out + 1, used));
      (*used)[e] = false;
    }
    return least;
  }
};

TEST(Queue, AgreesWithAllMatchingsOfElementsAndEnqueues) {
  uint64_t unmatched = 0, lost = 0, valid = 0;
  const uint64_t histories = AskedHistories().value_or(30'000);
  for (uint64_t h = 0; h < histories; ++h) {
    TestRandom random(h);
    const bool unique = h % 4 < 2, spoil = h % 2 == 1;
    const History history = RandomQueueHistory(&random, spoil, unique);
    const QueueParts parts(history);
    std::vector<bool> used(parts.enqueues.size(), false);
    const uint32_t missing = parts.LeastMissing(0, &used);
    const bool matched = missing != UINT32_MAX;
    const bool loses = matched && !parts.crashed_drain && missing > parts.crashed_dequeues;
    const CheckResult queue = CheckQueue(history, {}), total = CheckTotalQueue(history, {});
    ASSERT_EQ(queue.verdict == Verdict::kInvalid, !matched) << "seed " << h << ": " << queue.reason;
    const bool invalid = total.verdict == Verdict::kInvalid;
    // If an element was enqueued more than once, the checker may miss that one copy is lost.
    const bool agrees = unique ? invalid == (!matched || loses) : !invalid || !matched || loses;
    ASSERT_TRUE(agrees) << "seed " << h << ": " << total.reason;
    ASSERT_TRUE(spoil || !invalid) << "seed " << h << ": " << total.reason;
    unmatched += !matched;
    lost += loses;
    valid += total.verdict == Verdict::kValid;
  }
  const uint64_t few = histories / 100;
  EXPECT_GT(unmatched, few);
  EXPECT_GT(lost, few);
  EXPECT_GT(valid, few);
}

}  // namespace
}  // namespace cleave
