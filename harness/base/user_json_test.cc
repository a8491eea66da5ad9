// Tests JSON as people write and save it.
#include "harness/base/user_json.h"

#include <gtest/gtest.h>

#include "harness/base/scoped_fd.h"

namespace cleave {
namespace {

std::string UserJsonOutcome(const std::string& text) {
  try {
    return DumpJson(ParseUserJson(text, "f"));
  } catch (const std::runtime_error& error) {
    return error.what();
  }
}

TEST(UserJson, CommentsAreSkippedOutsideOfStrings) {
  EXPECT_EQ(UserJsonOutcome("// \"a\n{/* [\n*/\"u\": \"http://x/#/*\\\"\" # b\r}//"),
            R"({"u":"http://x/#/*\""})");
}

TEST(UserJson, AnErrorNamesLineColumnAndCause) {
  EXPECT_EQ(UserJsonOutcome("{\r\n/*é*/\"a\"}"),
            "f: line 2, column 9: unexpected '}'; expected ':'");
  EXPECT_EQ(UserJsonOutcome("[1,\n]"), "f: line 1, column 3: JSON allows no comma before ]");
  EXPECT_EQ(UserJsonOutcome("[\n 1e999]"), "f: line 2, column 2: number overflow parsing '1e999'");
  EXPECT_EQ(UserJsonOutcome("1 /*"), "f: line 1, column 3: this comment is not closed with */");
  EXPECT_EQ(UserJsonOutcome("{a:1}"),
            "f: line 1, column 2: invalid literal (names and strings need double quotes)");
  EXPECT_TRUE(UserJsonOutcome("").starts_with("f: line 1, column 1: unexpected end of input"));
  EXPECT_TRUE(UserJsonOutcome(std::string(5000, '[')).ends_with("deeper than 4,096 levels"));
}

TEST(UserJson, APipeIsRead) {
  int ends[2];
  ASSERT_EQ(pipe(ends), 0);
  const ScopedFd reading(ends[0]);
  ASSERT_EQ(write(ScopedFd(ends[1]).get(), "[1]", 3), 3);
  EXPECT_EQ(DumpJson(ReadUserJson("/dev/fd/" + std::to_string(ends[0]))), "[1]");
}

TEST(UserJson, AFolderAndAnEndlessFileAreRefused) {
  EXPECT_THROW(ReadUserJson("/"), std::runtime_error);
  EXPECT_THROW(ReadUserJson("/dev/zero"), std::runtime_error);
}

}  // namespace
}  // namespace cleave
