// How the cost of the checker grows, with one write in twenty unanswered.
#include <unistd.h>

#include "checkers/mvcc/mvcc.h"
#include "checkers/testing/etcd_traffic.h"
#include "checkers/testing/growth.h"
#include "checkers/testing/plain_mvcc.h"
#include "harness/history/notation.h"
#include "harness/history/reader.h"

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

/// Measures reading and checking. `write(n, path)` writes n requests to a file or a folder.
void MvccFileGrowth(benchmark::State& state, const char* checker,
                    const std::function<void(int64_t, const std::filesystem::path&)>& write) {
  const auto path = std::filesystem::temp_directory_path() / ("mvcc-" + std::to_string(getpid()));
  const auto make = [&](int64_t n) {
    std::filesystem::remove_all(path);
    write(n, path);
    return n;
  };
  MeasureGrowth(state, 4, 6, make, [&](int64_t) {
    const PeakMemory memory;
    const CheckResult result = RunChecker(*FindChecker(checker), ReadHistory(path), {});
    if (result.verdict != Verdict::kValid) state.SkipWithError(result.reason.c_str());
    state.counters["MiB at 10^6"] = memory.Growth() / (1 << 20);
  });
  std::filesystem::remove_all(path);
}

void EtcdReportGrowth(benchmark::State& state, EtcdTraffic::Keys keys,
                      EtcdTraffic::Watches watches) {
  MvccFileGrowth(state, "etcd", [&](int64_t n, const std::filesystem::path& folder) {
    WriteEtcdReport({keys, watches, n}, folder);
  });
}
BENCHMARK_CAPTURE(EtcdReportGrowth, Kubernetes, EtcdTraffic::Keys::kCreatedAndDeleted,
                  EtcdTraffic::Watches::kOfAllKeys)
    ->Iterations(1);
BENCHMARK_CAPTURE(EtcdReportGrowth, KubernetesUnwatched, EtcdTraffic::Keys::kCreatedAndDeleted,
                  EtcdTraffic::Watches::kNone)
    ->Iterations(1);
BENCHMARK_CAPTURE(EtcdReportGrowth, WatchOfEachKey, EtcdTraffic::Keys::kMany,
                  EtcdTraffic::Watches::kOfEachKey)
    ->Iterations(1);

void MvccWatchOfEachKeyGrowth(benchmark::State& state) {
  MvccFileGrowth(state, "mvcc", WriteWatchOfEachKey);
}
BENCHMARK(MvccWatchOfEachKeyGrowth)->Iterations(1);

}  // namespace
}  // namespace cleave
