// Tests of text.h and read_file.h.
#include "harness/base/text.h"

#include <gtest/gtest.h>

#include "harness/base/read_file.h"
#include "harness/base/temporary_directory_test.h"

namespace cleave {
namespace {

TEST(Text, OnlyTheLettersOfAsciiChangeTheirCase) {
  EXPECT_EQ(Lowercase("@AZ[Ä"), "@az[Ä");
  EXPECT_EQ(Uppercase("`az{ä"), "`AZ{ä");
}

TEST(Text, BlanksInTheMiddleStay) {
  EXPECT_EQ(WithoutLastBlanks(" a b\r\n"), " a b");
  EXPECT_EQ(WithoutBlanksAround("\t a b\r\n"), "a b");
  EXPECT_EQ(WithoutBlanksAround(" \n"), "");
}

TEST(Text, ACharacterIsNeverCut) {
  EXPECT_EQ(CountCharacters("a日本"), 3U);
  EXPECT_EQ(FirstBytes("a日本", 6), "a日");
  EXPECT_EQ(FirstBytes("a日本", 7), "a日本");
  EXPECT_EQ(FirstBytes("日本", 2), "");
}

TEST(ContentOfFile, IsWholeOrEmpty) {
  const TemporaryDirectory folder;
  const std::string bytes("a\0\r\n", 4);
  EXPECT_EQ(ContentOfFile(folder.Write("file", bytes)), bytes);
  EXPECT_EQ(ContentOfFile(folder.path() / "missing"), "");
}

}  // namespace
}  // namespace cleave
