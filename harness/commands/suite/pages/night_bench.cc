// Measures all outputs of a night. Ten times the results should take ten times as long.
#include <benchmark/benchmark.h>

#include "harness/commands/suite/pages/night_pages.h"
#include "harness/commands/suite/results/sample_night_test.h"

namespace cleave {
namespace {

void BM_NightPages(benchmark::State& state) {
  const Night night = SampleNight(std::vector<std::string>(state.range(0) / 5, "ppkpf"));
  while (state.KeepRunning()) {
    const NightDigest digest = DigestNight(night, &night);
    benchmark::DoNotOptimize(NightPage(digest));
    for (const auto render : {NightJUnit, NightJson, NightMarkdown})
      benchmark::DoNotOptimize(render(digest));
  }
  state.SetComplexityN(state.range(0));
}
BENCHMARK(BM_NightPages)->Arg(1000)->Arg(10'000)->Complexity()->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace cleave
