// Compares the index of ServiceTimes with a search through all operations.
#include "checkers/run/service_times.h"

#include <gtest/gtest.h>

#include <set>

#include "harness/base/random.h"

namespace cleave {
namespace {

/// Times rise only roughly, and some are missing, as in histories of other tools.
History RoughlyTimedHistory(Random& random) {
  HistoryBuilder builder;
  for (int32_t i = 0; i < 60; ++i) {
    const int64_t call = int64_t{3} * i + random.Between(0, 20);
    RawEvent event{.process = i,
                   .node = builder.values().Int(random.Between(1, 2)),
                   .time = random.Chance(0.05) ? kNoTime : call};
    builder.Add(event);
    event.type = random.Chance(0.7) ? EventType::kOk : EventType::kInfo;
    event.time = random.Chance(0.05) ? kNoTime : call + random.Between(0, 40);
    builder.Add(event);
  }
  return builder.Finish();
}

TEST(ServiceTimes, AgreesWithBruteForceForEverySizeOfBlock) {
  Random random(1);
  for (size_t round = 0; round < 210; ++round) {
    const History history = RoughlyTimedHistory(random);
    const uint16_t node = round % 3;
    ServiceTimes service(history, node, 1 + round % 7);
    std::vector<Times> answers;
    for (size_t i = 0; i < history.operations().size(); ++i) {
      const Times times = history.times()[i];
      if (times.call == kNoTime || times.ret == kNoTime) continue;
      if (node != 0 && history.nodes()[i] != node) continue;
      service.Add(i);
      if (history.operations()[i].outcome == Outcome::kOk) answers.push_back(times);
    }
    service.Sort();
    for (int64_t from = 0; from < 250; from += random.Between(1, 9)) {
      const int64_t until = from + random.Between(0, 200);
      int64_t first = kNotInTheRun, last = from;
      std::set<int64_t> ends = {until};
      for (const auto& [call, ret] : answers) {
        if (call >= from) first = std::min(first, ret);
        if (ret >= from && ret < until) ends.insert(ret);
      }
      Silence longest;
      for (const int64_t end : ends) {
        if (end - last > longest.length) longest = {last, end - last};
        last = end;
      }
      ASSERT_EQ(service.FirstAnswerSince(from), first) << round;
      ASSERT_EQ(service.LongestSilence(from, until).begin, longest.begin) << round;
      ASSERT_EQ(service.LongestSilence(from, until).length, longest.length) << round;
    }
  }
}

}  // namespace
}  // namespace cleave
