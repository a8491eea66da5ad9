// How the cost of the checker grows, with one write in twenty unanswered.
#include "checkers/mvcc/mvcc.h"
#include "checkers/testing/growth.h"
#include "checkers/testing/plain_mvcc.h"
#include "harness/history/notation.h"

namespace cleave {
namespace {

/// Argument: whether a watch has seen every revision.
void MvccGrowth(benchmark::State& state) {
  const auto make = [&](int64_t n) {
    TestRandom random(1);
    const RandomMvccOptions options = {static_cast<uint32_t>(n), 5, state.range(0) == 1};
    return ParseNotation(MvccNotation(RandomMvccOps(&random, options)));
  };
  MeasureGrowth(state, 3, 5, make, [&](const History& history) {
    const CheckResult result = CheckMvcc(history, {});
    if (result.verdict != Verdict::kValid) state.SkipWithError(result.reason.c_str());
  });
}
BENCHMARK(MvccGrowth)->Arg(0)->Arg(1)->Iterations(1)->Unit(benchmark::kMillisecond);

}  // namespace
}  // namespace cleave
