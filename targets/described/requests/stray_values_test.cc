// Tests which numbers in an unexplained response count as values.
#include "targets/described/requests/stray_values.h"

#include <gmock/gmock.h>

namespace cleave {
namespace {

/// Key k0 has got the values from 1 on, k1 those from 1001 on, and so on.
bool DropsAValue(const std::vector<std::pair<std::string, std::string>>& reads) {
  StrayValues strays;
  strays.NoteNode({{"port", "9002"}});
  Invocation call;
  for (int i = 0; i < 1000; ++i) {
    call.key = "k" + std::to_string(i / 100);
    call.value = i / 100 * 1000 + i % 100 + 1;
    strays.NoteWrite(call);
  }
  const auto read = [&](const std::string& text, bool gave_value) {
    RequestAnswer answer;
    answer.body = answer.response.body = text;
    strays.NoteRead(call, answer, gave_value, 0);
  };
  read("VALUE k9 9003", true);
  for (const auto& [key, text] : reads) {
    call.key = key;
    read(text, false);
  }
  return !strays.Kinds().empty();
}

TEST(StrayValues, ADamagedOrMisdirectedValueCounts) {
  EXPECT_TRUE(DropsAValue({{"k0", "ab84"}}));
  EXPECT_TRUE(DropsAValue({{"k3", "VALUE k0 7"}}));
  EXPECT_TRUE(DropsAValue({{"k3", "old copy 3007 in term 2"}}));
  EXPECT_TRUE(DropsAValue({{"k3", "v3007.abcdefgh234567abcdefgh"}}));
  EXPECT_TRUE(DropsAValue({{"k0", "old 1"}, {"k0", "old 5"}, {"k0", "old 8"}, {"k0", "old 9"}}));
}

TEST(StrayValues, APortATermOrAnIndexDoesNotCount) {
  EXPECT_FALSE(DropsAValue({{"k9", "ask 127.0.0.1:9002"}}));
  EXPECT_FALSE(DropsAValue({{"k0", "no leader in term 3"}, {"k0", "no leader in term 4"}}));
  EXPECT_FALSE(DropsAValue({{"k1", "behind at 1050"}, {"k2", "behind at 1200"}}));
}

}  // namespace
}  // namespace cleave
