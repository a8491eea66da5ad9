// Tests of the definition of a percentile.
#include "harness/base/percentile.h"

#include <gtest/gtest.h>

#include <numeric>

namespace cleave {
namespace {

TEST(Percentile, IsTheNearestRank) {
  std::vector<int64_t> values(100);
  std::iota(values.rbegin(), values.rend(), 1);  // 100, 99, …, 1
  EXPECT_EQ(Percentile(&values, 500), 50);
  EXPECT_EQ(Percentile(&values, 990), 99);  // it was 100 in results.json
  EXPECT_EQ(Percentile(&values, 999), 100);
  EXPECT_EQ(Percentile(&values, 1000), 100);
}

TEST(Percentile, OfOneValueIsThisValue) {
  std::vector<int64_t> values = {7};
  EXPECT_EQ(Percentile(&values, 0), 7);
  EXPECT_EQ(Percentile(&values, 990), 7);
}

}  // namespace
}  // namespace cleave
