// Tests which keys a reader sees shortened.
#include "reports/short_keys.h"

#include <gtest/gtest.h>

namespace cleave {
namespace {

TEST(ShortKeys, KeepTheirLastDigitsAndOtherKeysStayWhole) {
  EXPECT_EQ(WithShortKeys("k1200000019, k1200 k12000000190 k1200100200 k1200000000"),
            "k…19, k1200 k12000000190 k…100200 k…0");
}

}  // namespace
}  // namespace cleave
