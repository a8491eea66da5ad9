// Tests split.h against the streams of the standard library.
#include "harness/base/split.h"

#include <gtest/gtest.h>

#include <iterator>
#include <sstream>

namespace cleave {
namespace {

/// Every text of up to five characters that matter.
std::vector<std::string> TinyTextsToSplit() {
  std::vector<std::string> texts = {""};
  for (size_t at = 0; texts[at].size() < 5; ++at) {
    for (const char next : {'a', ' ', '\n', '\r', '\0'}) texts.push_back(texts[at] + next);
  }
  return texts;
}

TEST(Split, GivesThePartsThatGetlineReads) {
  for (const std::string& text : TinyTextsToSplit()) {
    for (const char separator : {'\n', '\0'}) {
      std::istringstream in(text);
      std::vector<std::string> parts;
      for (std::string part; std::getline(in, part, separator);) parts.push_back(part);
      ASSERT_EQ(SplitAt(text, separator), parts) << testing::PrintToString(text);
    }
  }
}

TEST(Split, GivesTheWordsThatAStreamReads) {
  for (const std::string& text : TinyTextsToSplit()) {
    std::istringstream in(text);
    const std::vector<std::string> words(std::istream_iterator<std::string>(in), {});
    ASSERT_EQ(SplitWords(text), words) << testing::PrintToString(text);
  }
}

}  // namespace
}  // namespace cleave
