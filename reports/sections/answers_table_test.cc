// Tests which part of a value gets the mark.
#include "reports/sections/answers_table.h"

#include <gtest/gtest.h>

#include <array>

namespace cleave {
namespace {

TEST(AnswersTables, MarkTheWordsThatDiffer) {
  const std::vector<std::array<std::string, 3>> rows = {
      {"a b", "a b", "a b"},
      {"1234", "1294", "<mark>1234</mark>"},
      {"[n1,n2,n3]", "[n1,n4,n3]", "[n1,<mark>n2</mark>,n3]"},
      {"[a a a]", "[a a]", "[a a<mark> a</mark>]"},
      {"[a a]", "[a a a]", "[a a]"},
      {"<é> <è>", "<é> <é>", "&lt;é&gt; <mark>&lt;è&gt;</mark>"},
      {"7", "", "<mark>7</mark>"},
      {"", "7", ""}};
  for (const auto& [text, other, html] : rows) EXPECT_EQ(WithDifferenceMarked(text, other), html);
}

}  // namespace
}  // namespace cleave
