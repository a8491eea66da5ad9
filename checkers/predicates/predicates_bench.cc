// Measures the checker `sql` on tables of 32 cells with 16 serial transactions each. Its own memory
// is that of one table, so "MiB" is that of the history.
#include <benchmark/benchmark.h>

#include "checkers/predicates/predicates.h"
#include "checkers/testing/random_sql.h"

namespace cleave::predicates {
namespace {

void SqlPredicates(benchmark::State& state) {
  TestRandom random(1);
  HistoryBuilder builder;
  for (int table = 1; (table - 1) * 512 < state.range(0); ++table) {
    std::vector<ModelCell> cells(32);
    for (int cell = 0; cell < 32; ++cell) cells[cell] = RandomModelCell(&random, {cell, 16, 0});
    AddModelTable(table, cells, true, &builder);
  }
  const History history = builder.Finish();
  while (state.KeepRunning()) {
    const CheckResult result = CheckSql(history, {});
    if (result.verdict != Verdict::kValid) state.SkipWithError(result.reason.c_str());
  }
  state.counters["txn/s"] = benchmark::Counter(static_cast<double>(state.range(0)),
                                               benchmark::Counter::kIsIterationInvariantRate);
  state.counters["MiB"] = static_cast<double>(history.MemoryUse() >> 20);
}
BENCHMARK(SqlPredicates)->Arg(100'000)->Arg(1'000'000)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace cleave::predicates
