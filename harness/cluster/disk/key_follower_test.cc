// Tests in which forms a key is found.
#include "harness/cluster/disk/key_follower.h"

#include <gtest/gtest.h>

#include "harness/base/base64.h"

namespace cleave {
namespace {

TEST(FollowedKeys, AreFoundAsTextInHexadecimalAndInBase64) {
  const std::string key = "k1200000042";
  std::vector<std::string> forms = {key, "put " + key + "500042", "6B31323030303030303432"};
  for (const std::string before : {"", "a", "ab", "abc"}) {
    for (const char* after : {"", "x", "xyz"}) forms.push_back(Base64Encode(before + key + after));
  }
  for (const std::string& form : forms) {
    const auto keys = FindFollowedKeys(form);
    ASSERT_EQ(keys.size(), 1U) << form;
    EXPECT_EQ(keys[0].number, 1'200'000'042) << form;
  }
  for (const char* other : {"", "k12000", "k120000004 2", "k1200100042", "azEy", "3132303030"}) {
    EXPECT_TRUE(FindFollowedKeys(other).empty()) << other;
  }
}

}  // namespace
}  // namespace cleave
