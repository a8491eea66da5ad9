// Tests that large values come back as their numbers, and that every change to one shows.
#include "harness/run/clients/large_values.h"

#include <gtest/gtest.h>

#include "harness/history/torn_value.h"
#include "harness/run/client.h"

namespace cleave {
namespace {

std::string TornWords(const std::string& text, size_t size) {
  return NumberOfLargeValue("k", text, size).at(kTornValue);
}

TEST(LargeValues, AWholeValueIsItsNumberAndAnyChangedByteTearsIt) {
  for (const size_t size : {32, 64, 65, 130}) {
    const std::string whole = LargeValue("k", 1'234'567'890'123, size);
    ASSERT_EQ(whole.size(), size);
    EXPECT_EQ(NumberOfLargeValue("k", whole, size), 1'234'567'890'123);
    EXPECT_TRUE(HasTornValue(NumberOfLargeValue("other", whole, size)));
    for (size_t at = 0; at < size; ++at) {
      std::string changed = whole;
      changed[at] ^= 1;
      EXPECT_TRUE(HasTornValue(NumberOfLargeValue("k", changed, size))) << size << " " << at;
      EXPECT_TRUE(HasTornValue(NumberOfLargeValue("k", whole.substr(0, at), size)));
    }
  }
}

TEST(LargeValues, ATornValueNamesItsParts) {
  const std::string old = LargeValue("k", 7, 1000), fresh = LargeValue("k", 19, 1000);
  EXPECT_EQ(TornWords(fresh.substr(0, 512) + old.substr(512), 1000),
            "bytes 0-511 are of value 19, bytes 512-999 are of value 7");
  EXPECT_EQ(TornWords(old.substr(0, 100), 1000),
            "it has 100 bytes instead of 1000, bytes 0-99 are of value 7");
  EXPECT_EQ(TornWords("", 1000), "it has 0 bytes instead of 1000");
}

TEST(LargeValues, ATransactionKeepsItsKeys) {
  Invocation op;
  op.f = "txn";
  op.value = ParseJson(R"([["append", "k1", 5], ["r", "k1", null]])");
  Completion done = Succeeded(WithLargeValues(op, 100));
  done.value[1][2] = Json::array({done.value[0][2]});
  RestoreNumbers(op, 100, &done);
  EXPECT_EQ(DumpJson(done.value), R"([["append","k1",5],["r","k1",[5]]])");
  EXPECT_THROW(RestoreNumbers(op, 100, &done), EnvironmentError);
}

}  // namespace
}  // namespace cleave
