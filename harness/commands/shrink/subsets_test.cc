// Tests the search for a small failing part against lists whose culprits are known.
#include "harness/commands/shrink/subsets.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <set>

namespace cleave {
namespace {

/// Returns the result for a list of 150, and counts the tests.
Subset SearchFor(const Subset& culprits, bool only_first, Random& random, size_t* tests) {
  Subset whole(150);
  std::iota(whole.begin(), whole.end(), 0);
  const SubsetTest test = [&](const std::vector<Subset>& parts) {
    ++*tests;
    EXPECT_LE(parts.size(), 48U);
    std::vector<size_t> failed;
    for (size_t i = 0; i < parts.size() && (failed.empty() || !only_first); ++i) {
      if (std::ranges::includes(parts[i], culprits)) failed.push_back(i);
    }
    return std::optional(failed);
  };
  return SmallestFailingSubset(whole, 48, test, random);
}

TEST(Subsets, ExactlyTheCulpritsAreLeft) {
  for (uint64_t seed = 0; seed < 100; ++seed) {
    Random random = Random::For(seed, "subsets");
    std::set<size_t> culprits;
    while (culprits.size() <= seed % 8) culprits.insert(random.Below(150));
    const Subset wanted(culprits.begin(), culprits.end());
    size_t tests = 0;
    EXPECT_EQ(SearchFor(wanted, seed % 2 == 1, random, &tests), wanted) << seed;
    EXPECT_LE(tests, 25U) << seed;
  }
}

TEST(Subsets, ASearchThatIsEndedKeepsWhatIsKnownToFail) {
  Random random = Random::For(1, "subsets");
  const SubsetTest ends = [](const std::vector<Subset>&) { return std::nullopt; };
  EXPECT_EQ(SmallestFailingSubset({2, 3, 5}, 8, ends, random), (Subset{2, 3, 5}));
}

}  // namespace
}  // namespace cleave
