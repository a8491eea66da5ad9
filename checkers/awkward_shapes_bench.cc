// Measures how the cost of each checker grows from 10^5 to 10^6 operations, on the shapes that its
// fast paths do not like. The filter Awkward selects them all.
#include <benchmark/benchmark.h>

#include "checkers/testing/awkward_shapes.h"
#include "checkers/testing/growth.h"

namespace cleave {
namespace {

void JudgeAwkward(benchmark::State& state, const AwkwardShape& shape) {
  bool right = true;
  MeasureGrowth(
      state, 5, 6, [&](int64_t n) { return shape.Make(n); },
      [&](const History& history) { right &= shape.Judge(history) == shape.Expected(); });
  if (!right) state.SkipWithError("another verdict was expected");
}

[[maybe_unused]] const bool registered_shapes = [] {
  for (const AwkwardShape& shape : AwkwardShapes()) {
    benchmark::RegisterBenchmark(("Awkward/" + shape.Name()).c_str(), JudgeAwkward, shape)
        ->Iterations(1)
        ->Unit(benchmark::kMillisecond);
  }
  return true;
}();

}  // namespace
}  // namespace cleave
