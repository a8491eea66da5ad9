// See histogram.h.
#include "reports/drawing/histogram.h"

#include <algorithm>
#include <cmath>

#include "reports/facts.h"

namespace cleave {
namespace {

int64_t BinWidth(int64_t end) {
  for (int64_t power = 1;; power *= 10) {
    for (const int64_t width : {power, 2 * power, 5 * power}) {
      if (end / width < RunHistogram::kMostBins) return width;
    }
  }
}

size_t LatencyBucket(int64_t latency) {
  const double decades = std::log10(static_cast<double>(std::max<int64_t>(latency, 1)));
  return std::min<size_t>(std::lround(decades * RunHistogram::kPerDecade),
                          RunHistogram::kBuckets - 1);
}

}  // namespace

RunHistogram HistogramOf(const History& history) {
  const Clock clock(history);
  RunHistogram histogram;
  histogram.width = BinWidth(clock.end());
  histogram.bins = clock.end() / histogram.width + 1;
  histogram.completions.resize(histogram.bins * RunHistogram::kOutcomes);
  histogram.latencies.resize(histogram.completions.size() * RunHistogram::kBuckets);
  const auto operations = history.operations();
  for (size_t i = 0; i < operations.size(); ++i) {
    const int64_t called = clock.Call(i), returned = clock.Return(i);
    if (returned == kNoTime) continue;
    const auto row = [&](int64_t time, Outcome outcome) {
      const size_t bin = std::max<int64_t>(time, 0) / histogram.width;
      return bin * RunHistogram::kOutcomes + static_cast<size_t>(outcome);
    };
    ++histogram.completions[row(returned, operations[i].outcome)];
    const Outcome drawn = operations[i].mismatch ? Outcome::kOk : operations[i].outcome;
    ++histogram.latencies[row(called, drawn) * RunHistogram::kBuckets +
                          LatencyBucket(returned - called)];
  }
  return histogram;
}

}  // namespace cleave
