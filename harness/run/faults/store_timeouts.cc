// See store_timeouts.h.
#include "harness/run/faults/store_timeouts.h"

#include <algorithm>
#include <functional>

#include "harness/run/generator.h"

namespace cleave {

void StoreTimeouts::SawElection(int64_t took) {
  constexpr size_t kLatest = 9;
  if (elections_.size() == kLatest) elections_.erase(elections_.begin());
  elections_.push_back(took);
}

void StoreTimeouts::SawReaction(int64_t took) { reaction_ = std::max(took, reaction_ * 3 / 4); }

/// Split votes take longer, and a wrong guess of the leader causes no election at all. So the
/// median counts, and one slow election does not slow down the rest of the run.
int64_t StoreTimeouts::Failover() const {
  if (!Elects()) return reaction_;
  std::vector<int64_t> sorted = elections_;
  std::ranges::sort(sorted);
  return sorted[(sorted.size() - 1) / 2];
}

/// An election takes between one and two timeouts. A store that keeps its clients waiting at its
/// start is probably holding its first one.
int64_t StoreTimeouts::ElectionTimeout() const {
  if (Elects()) return std::max(30 * kMillisecond, Failover() * 3 / 5);
  return first_answer_ > kSecond ? first_answer_ / 2 : 0;
}

std::vector<int64_t> TimeoutsBehind(std::vector<int64_t> waits) {
  constexpr size_t kMostTimeouts = 3;
  std::ranges::sort(waits);
  std::vector<std::pair<ptrdiff_t, int64_t>> clusters;  // how many requests, and their median
  for (auto first = waits.begin(); first != waits.end();) {
    const auto end = std::upper_bound(first, waits.end(), *first + *first / 4);
    clusters.emplace_back(end - first, first[(end - first) / 2]);
    first = end;
  }
  // Quick timeouts end more requests, so the longest one counts however rare it is.
  if (!clusters.empty()) clusters.back().first = PTRDIFF_MAX;
  std::ranges::sort(clusters, std::greater());
  std::vector<int64_t> timeouts;
  for (const auto& [requests, median] : clusters) {
    if (requests > 1 && timeouts.size() < kMostTimeouts) timeouts.push_back(median);
  }
  std::ranges::sort(timeouts);
  return timeouts;
}

}  // namespace cleave
