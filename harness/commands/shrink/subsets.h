// Finds a small part of a list that still fails, when one test can try many parts at once. It
// needs few tests: each keeps the smallest part that failed, and the next tries what all the failed
// parts have in common. A part may fail only now and then.
#pragma once

#include <functional>
#include <optional>
#include <vector>

#include "harness/base/random.h"

namespace cleave {

using Subset = std::vector<size_t>;  // places in the list, ascending

/// Gets parts, the smallest first. Returns the places of those that failed, in that order. It may
/// leave out all but the first. Returns nullopt to end the search.
using SubsetTest = std::function<std::optional<std::vector<size_t>>(const std::vector<Subset>&)>;

/// `whole` is known to fail. Each test gets at most `width` parts, of which none is empty.
Subset SmallestFailingSubset(Subset whole, size_t width, const SubsetTest& test, Random& random);

}  // namespace cleave
