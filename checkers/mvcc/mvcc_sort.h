// Sorts by revision in linear time, because the revisions of a history are nearly dense.
#pragma once

#include <algorithm>
#include <numeric>

#include "harness/history/columns/column.h"

namespace cleave {

/// A stable sort by `place(item)`, a pair that begins with the revision. O(n log n) at worst.
template <class T, class Place>
void SortByRevision(BigVector<T>* items, Place place) {
  if (std::ranges::is_sorted(*items, {}, place)) return;
  const auto revision = [&](const T& item) { return place(item).first; };
  const auto [lowest, highest] = std::ranges::minmax_element(*items, {}, revision);
  const int64_t first = revision(*lowest), width = revision(*highest) - first;
  int shift = 0;
  while (width >> shift > std::ssize(*items)) ++shift;
  const auto bucket = [&](const T& item) {
    return static_cast<size_t>((revision(item) - first) >> shift);
  };
  BigVector<uint32_t> ends(static_cast<size_t>(width >> shift) + 2);
  for (const T& item : *items) ++ends[bucket(item) + 1];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  BigVector<T> sorted(items->size());
  for (const T& item : *items) sorted[ends[bucket(item)]++] = item;
  uint32_t begin = 0;
  for (const uint32_t end : ends) {
    const std::span<T> same(sorted.data() + begin, sorted.data() + end);
    if (!std::ranges::is_sorted(same, {}, place)) std::ranges::stable_sort(same, {}, place);
    begin = end;
  }
  items->swap(sorted);
}

}  // namespace cleave
