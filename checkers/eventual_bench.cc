// Measures how the eventual checkers and the lag grow. "ratio" is the time for ten times the
// operations, over the time for 10^4 or 10^5 of them.
#include <benchmark/benchmark.h>

#include "checkers/checker.h"
#include "checkers/run/run_checkers.h"
#include "checkers/testing/growth.h"
#include "harness/base/check.h"

namespace cleave {
namespace {

/// A valid run of about `n` operations on three nodes, whose reads lag by one write. A register
/// retires after eight writes, and every other one is deleted. As in the workload, the reads of a
/// set get rarer as it grows.
History ConvergingRun(const std::string& type, int64_t n) {
  constexpr int64_t kNodes = 3, kWritesOfKey = 8, kReadsOfEFold = 50;
  HistoryBuilder builder;
  ValueTable& values = builder.values();
  int64_t time = 0;
  int32_t node = 0;
  const auto call = [&](FunctionId f, int64_t key, ValueId value) {
    node = (node + 1) % kNodes;
    RawEvent event = {.process = node, .function = f, .key = values.Int(key)};
    event.node = values.String("n" + std::to_string(node));
    for (const EventType step : {EventType::kInvoke, EventType::kOk}) {
      event.type = step;
      event.value = f == kRead && step == EventType::kInvoke ? kNull : value;
      event.time = time += 500'000;
      CHECK(!builder.Add(event));
    }
  };
  std::vector<ValueId> ends(type == "register" ? n / 2 / kWritesOfKey : 1, kNull), elements;
  for (int64_t i = 0, next_read = 0; i < (type == "set" ? n : n / 2); ++i) {
    if (type == "register") {
      const int64_t key = i / kWritesOfKey;
      const ValueId value = (i + 1) % (2 * kWritesOfKey) == 0 ? kNull : values.Int(i);
      call(value == kNull ? kDelete : kWrite, key, value);
      call(kRead, key, std::exchange(ends[key], value));
    } else if (type == "counter") {
      call(kAdd, 0, values.Int(1));
      call(kRead, 0, std::exchange(ends[0], values.Int(i + 1)));
    } else {
      call(kAdd, 0, values.Int(i));
      if (i == next_read) {
        call(kRead, 0, values.List(elements));
        next_read += 1 + i / kReadsOfEFold;
      }
      elements.push_back(values.Int(i));
    }
  }
  if (type == "set") ends[0] = values.List(elements);
  CHECK(!builder.Add({.type = EventType::kInfo,
                      .process = kNemesis,
                      .function = builder.Function("phase"),
                      .value = values.FromJson(Json{{"phase", "final"}}),
                      .time = time}));
  for (int64_t i = 0; i < kNodes * std::ssize(ends); ++i) call(kRead, i / kNodes, ends[i / kNodes]);
  return builder.Finish();
}

template <class Check>
void MeasureTenfold(benchmark::State& state, const std::string& type, Check check) {
  const int power = static_cast<int>(state.range(0));
  MeasureGrowth(
      state, power, power + 1, [&type](int64_t n) { return ConvergingRun(type, n); },
      [&check](const History& history) { CHECK(check(history).verdict == Verdict::kValid); });
  state.counters["ratio"] = std::pow(10, state.counters["exponent"].value);
}

void EventualCheck(benchmark::State& state, const std::string& type) {
  CheckOptions options;
  options.consistency_models = {"eventual"};
  MeasureTenfold(state, type, [&](const History& history) {
    return RunChecker(*FindChecker("eventual-" + type), history, options);
  });
}

void EventualLag(benchmark::State& state, const std::string& type) {
  MeasureTenfold(state, type, [&](const History& history) { return MeasureLag(history, type, 0); });
}

BENCHMARK_CAPTURE(EventualCheck, registers, "register")->DenseRange(4, 5)->Iterations(1);
BENCHMARK_CAPTURE(EventualCheck, set, "set")->DenseRange(4, 5)->Iterations(1);
BENCHMARK_CAPTURE(EventualCheck, counter, "counter")->DenseRange(4, 5)->Iterations(1);
BENCHMARK_CAPTURE(EventualLag, registers, "register")->DenseRange(4, 5)->Iterations(1);
BENCHMARK_CAPTURE(EventualLag, set, "set")->DenseRange(4, 5)->Iterations(1);
BENCHMARK_CAPTURE(EventualLag, counter, "counter")->DenseRange(4, 5)->Iterations(1);

}  // namespace
}  // namespace cleave
