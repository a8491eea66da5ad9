// Measures `kv-append` with 50 clients on one key, unique values and 5% of timeouts.
#include <benchmark/benchmark.h>

#include "checkers/checker.h"
#include "checkers/testing/growth.h"
#include "checkers/testing/string_load.h"

namespace cleave {
namespace {

void KvAppend(benchmark::State& state) {
  const bool stale = state.range(1) != 0;
  const History history =
      MakeStringHistory({.operations = state.range(0), .staleness = stale ? 200U : 0U});
  const PeakMemory memory;
  for (auto _ : state) {
    const CheckResult result = RunChecker(*FindChecker("kv-append"), history, {});
    if (result.verdict != (stale ? Verdict::kInvalid : Verdict::kValid)) {
      state.SkipWithError(result.reason.c_str());
    }
  }
  state.counters["B/op"] = memory.Growth() / static_cast<double>(state.range(0));
}
BENCHMARK(KvAppend)
    ->ArgNames({"operations", "stale"})
    ->ArgsProduct({{10'000, 100'000}, {0, 1}})
    ->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace cleave
