// Tests of the HTML helpers, above all that no text from outside can become markup.
#include "reports/html.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace cleave {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(Escape, TurnsMarkupIntoText) {
  EXPECT_EQ(Escape("</script><b a=\"1\" c='2'>&"),
            "&lt;/script&gt;&lt;b a=&quot;1&quot; c=&#39;2&#39;&gt;&amp;");
}

TEST(Escape, KeepsWellFormedText) { EXPECT_EQ(Escape("naïve → 漢字 🂡"), "naïve → 漢字 🂡"); }

TEST(Escape, ReplacesEveryKindOfBrokenUtf8) {
  EXPECT_EQ(Escape("a\xFFz"), "a\xEF\xBF\xBDz");
  EXPECT_EQ(Escape("\xC0\xAF"), "\xEF\xBF\xBD\xEF\xBF\xBD");       // overlong '/'
  EXPECT_THAT(Escape("\xED\xA0\x80"), HasSubstr("\xEF\xBF\xBD"));  // a surrogate
  EXPECT_EQ(Escape("\xE2\x82"), "\xEF\xBF\xBD\xEF\xBF\xBD");       // cut in the middle
}

TEST(Escape, ShowsControlCharactersAsPictures) {
  EXPECT_EQ(Escape(std::string("a\0\x1B[0m", 6)), "a␀␛[0m");
  EXPECT_EQ(Escape("a\tb\nc"), "a\tb\nc");
}

TEST(EscapeJson, CannotEndItsElement) {
  const std::string json = EscapeJson({{"</script>", "<!--\xFF&"}});
  EXPECT_THAT(json, Not(HasSubstr("<")));
  EXPECT_EQ(ParseJson(json).begin().key(), "</script>");
}

TEST(Shorten, CutsBetweenCodePoints) {
  EXPECT_EQ(Shorten("aé", 2), "a…");
  EXPECT_EQ(Shorten("aé", 3), "aé");
}

TEST(At, IsNullIfTheJsonIsNotAnObject) {
  EXPECT_TRUE(At(Json(3), "x").is_null());
  EXPECT_TRUE(At(Json::array({1}), "x").is_null());
  EXPECT_EQ(TextAt(Json{{"x", 3}}, "x", "none"), "none");
}

}  // namespace
}  // namespace cleave
