// Tests that the way in which a text was saved does not change it.
#include "harness/base/user_text.h"

#include <gmock/gmock.h>

#include "harness/base/random.h"
#include "harness/base/temporary_directory_test.h"
#include "harness/base/write_file.h"

namespace cleave {
namespace {

using testing::HasSubstr;

template <class Unit>
std::string InByteOrder(const std::basic_string<Unit>& text, bool big) {
  std::string bytes;
  for (const Unit unit : text) {
    for (size_t i = 0; i < sizeof unit; ++i) {
      bytes += static_cast<char>(unit >> 8 * (big ? sizeof unit - 1 - i : i));
    }
  }
  return bytes;
}

std::string UserTextOrError(const std::string& bytes) {
  const TemporaryDirectory folder;
  WriteFile(folder.path() / "f", bytes);
  try {
    return ReadUserText(folder.path() / "f");
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

TEST(UserText, EveryEncodingWithAMarkGivesTheSameTextInBlocksOfAnySize) {
  const std::tuple<std::string, std::u16string, std::u32string> characters[] = {
      {"a", u"a", U"a"},
      {"\n", u"\n", U"\n"},
      {"é", u"é", U"é"},
      {"€", u"€", U"€"},
      {"😀", u"😀", U"😀"}};
  Random random(1);
  for (const int length : {0, 1, 7, 40'000}) {
    std::string text;
    std::u16string units = u"\uFEFF";
    std::u32string points = U"\uFEFF";
    for (int i = 0; i < length; ++i) {
      const auto& [narrow, wide, wider] = characters[random.Below(std::size(characters))];
      text += narrow, units += wide, points += wider;
    }
    for (const std::string& bytes :
         {text, "\xEF\xBB\xBF" + text, InByteOrder(units, false), InByteOrder(units, true),
          InByteOrder(points, false), InByteOrder(points, true)}) {
      EXPECT_TRUE(UserTextOrError(bytes) == text);
      TextDecoder decoder(bytes, "f");
      std::string decoded;
      for (size_t at = decoder.size_of_mark(), size = 0; at < bytes.size(); at += size) {
        size = 1 + random.Below(9);
        decoder.Append(std::string_view(bytes).substr(at, size), false, decoded);
      }
      decoder.Append({}, true, decoded);
      EXPECT_TRUE(decoded == text);
    }
  }
}

TEST(UserText, BytesWithoutAMarkStayAsTheyAre) {
  for (const char* bytes : {"caf\xE9", "+/v8secret"}) EXPECT_EQ(UserTextOrError(bytes), bytes);
}

TEST(UserText, ADamagedTextIsRefusedAndNeverRepaired) {
  EXPECT_THAT(UserTextOrError(InByteOrder<char16_t>(u"a=1", false)), HasSubstr("a zero byte"));
  EXPECT_THAT(UserTextOrError("\xFF\xFE\x41"), HasSubstr("f begins as UTF-16LE, but"));
  EXPECT_THAT(UserTextOrError(InByteOrder<char16_t>({0xFEFF, 0xD800, u'a'}, true)),
              HasSubstr("a character is damaged"));
}

}  // namespace
}  // namespace cleave
