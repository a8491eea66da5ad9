// Counts all operations of a run by time, outcome and latency. A page that leaves operations out
// draws its charts from these counts. Their size does not grow with the run.
#pragma once

#include <cstdint>
#include <vector>

#include "harness/history/history.h"

namespace cleave {

struct RunHistogram {
  static constexpr int64_t kMostBins = 4096;
  /// Bucket b holds the latencies that round to 10^(b / kPerDecade) ns, so it is right within 3 %.
  static constexpr size_t kPerDecade = 40;
  static constexpr size_t kBuckets = 14 * kPerDecade;  // up to a day
  static constexpr size_t kOutcomes = 3;

  int64_t width = 1;  // of a bin, on the page's clock: 1, 2 or 5 times a power of ten
  size_t bins = 0;
  std::vector<uint32_t> completions;  // [bin of the completion][outcome]
  std::vector<uint32_t> latencies;    // [bin of the call][outcome][bucket]
};

/// Counts the operations whose completion was recorded. O(operations).
RunHistogram HistogramOf(const History& history);

}  // namespace cleave
