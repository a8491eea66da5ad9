// The one definition of a percentile, for every latency that Cleave shows.
#pragma once

#include <algorithm>
#include <cstdint>
#include <vector>

namespace cleave {

/// By the nearest rank: the smallest value that at least `per_mille` thousandths of all values do
/// not exceed. 500 is the median, 1000 the largest value. `values` must not be empty, and is
/// reordered. O(n).
inline int64_t Percentile(std::vector<int64_t>* values, uint32_t per_mille) {
  const size_t rank = std::max<size_t>((values->size() * per_mille + 999) / 1000, 1);
  const auto nth = values->begin() + static_cast<std::ptrdiff_t>(rank - 1);
  std::nth_element(values->begin(), nth, values->end());
  return *nth;
}

}  // namespace cleave
