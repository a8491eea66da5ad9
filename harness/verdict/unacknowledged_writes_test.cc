// Tests of unacknowledged_writes.h.
#include "harness/verdict/unacknowledged_writes.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "harness/base/random.h"

namespace cleave {
namespace {

/// Process 0 writes 1, and ends with the error. Process p reads `seen[p]`. `order` has each process
/// twice: for its call, and for its return.
History WriteAmongReads(const std::vector<int>& order, const std::vector<int>& seen,
                        EventType ending, const Json& error) {
  HistoryBuilder builder;
  std::set<int> called;
  int64_t time = 0;
  for (const int process : order) {
    RawEvent event = {.process = process, .function = process == 0 ? kWrite : kRead};
    if (!called.insert(process).second) event.type = process == 0 ? ending : EventType::kOk;
    if (event.type == ending) event.error = builder.values().FromJson(error);
    event.value = builder.values().FromJson(Json(process == 0 ? 1 : seen[process]));
    event.time = ++time;
    builder.Add(event);
  }
  return builder.Finish();
}

TEST(RevivedWrites, AreThoseThatAnyPairOfLaterReadsShows) {
  Random random(1);
  int revived = 0;
  for (int trial = 0; trial < 500; ++trial) {
    std::vector<int> order = {0, 1, 1, 2, 2, 3, 3, 4, 4}, seen(5);
    random.Shuffle(order);
    order.insert(order.begin(), 0);
    for (int& value : seen) value = static_cast<int>(random.Below(2));
    const auto precedes = [&order](int a, int b) {
      return std::count(order.begin(), std::ranges::find(order, b), a) == 2;
    };
    bool expected = false;
    for (int miss = 1; miss < 5; ++miss) {
      for (int hit = 1; hit < 5; ++hit) {
        expected |= seen[miss] < seen[hit] && precedes(0, miss) && precedes(miss, hit);
      }
    }
    revived += expected;
    const History history = WriteAmongReads(order, seen, EventType::kInfo, "next-read-decides");
    EXPECT_EQ(FindRevivedWrites(history).value_or(CheckResult()).anomaly_count, expected ? 1 : 0);
  }
  EXPECT_GT(revived, 0);
}

TEST(RevivedWrites, AWriteThatHasOnlyTimedOutMayTakeEffectAtAnyTime) {
  EXPECT_FALSE(FindRevivedWrites(
      WriteAmongReads({0, 0, 1, 1, 2, 2}, {0, 0, 1}, EventType::kInfo, "timeout")));
}

TEST(FailedWrites, AReadOfOneQuotesItsError) {
  const History history =
      WriteAmongReads({0, 0, 1, 1}, {0, 1}, EventType::kFail, Json::array({"abort", "2 alive"}));
  Anomaly anomaly;
  anomaly.name = "read-of-failed-write";
  anomaly.operations = {0, 1};
  QuoteErrorOfFailedWrite(history, &anomaly);
  EXPECT_THAT(anomaly.explanation, testing::HasSubstr("\"abort: 2 alive\""));
}

}  // namespace
}  // namespace cleave
