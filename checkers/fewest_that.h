// Makes evidence as small as possible: delta debugging (Zeller & Hildebrandt 2002), testing only
// complements.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <utility>
#include <vector>

#include "checkers/budget.h"

namespace cleave {

/// Leaves parts out of a list of `size` elements: first halves, then quarters, at last single
/// elements, until none can go or the time has run out. `without(begin, end)` leaves out these
/// elements, or as many of them as it may, and returns the size of what is left. If none may go, it
/// changes nothing and returns the old size.
template <class Without>
void LeaveOutParts(size_t size, const Without& without, const Budget& budget) {
  const auto late = [&] { return budget.Over(size); };
  for (size_t part = std::max<size_t>(size / 2, 1); part > 0;) {
    bool smaller = false;
    for (size_t begin = 0; begin < size && !late();) {
      const size_t left = without(begin, std::min(begin + part, size));
      smaller = smaller || left < size;
      if (left == size) begin += part;
      size = left;
    }
    if (late() || (part == 1 && !smaller)) break;
    part = std::max<size_t>(part / 2, 1);
  }
}

/// Returns a smallest part of `set` for which `shows` is still true: no single element of it can be
/// left out, unless the time ran out before. `shows(set)` must be true. The order of elements
/// stays. Asks `shows` O(elements²) times at worst, and mostly
/// O(elements of the result · log elements) times.
template <class Shows>
std::vector<uint32_t> FewestThat(const Shows& shows, std::vector<uint32_t> set,
                                 const Budget& budget) {
  const auto without = [&](size_t begin, size_t end) {
    std::vector<uint32_t> rest(set.begin(), set.begin() + static_cast<std::ptrdiff_t>(begin));
    rest.insert(rest.end(), set.begin() + static_cast<std::ptrdiff_t>(end), set.end());
    if (shows(rest)) set = std::move(rest);
    return set.size();
  };
  LeaveOutParts(set.size(), without, budget);
  return set;
}

}  // namespace cleave
