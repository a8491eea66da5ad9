// Tests that lines do not depend on how their bytes arrive.
#include "harness/base/line_buffer.h"

#include <gtest/gtest.h>

#include <vector>

namespace cleave {
namespace {

TEST(LineBuffer, GivesTheSameLinesForPiecesOfEverySize) {
  const std::string text = "one\n\nthree and more\nfour\nno end";
  for (size_t piece = 1; piece <= text.size(); ++piece) {
    LineBuffer buffer;
    std::vector<std::string> lines;
    for (size_t at = 0; at < text.size(); at += piece) {
      buffer.Append(text.substr(at, piece));
      while (const auto line = buffer.Take()) lines.push_back(*line);
    }
    EXPECT_EQ(lines, (std::vector<std::string>{"one", "", "three and more", "four"})) << piece;
    EXPECT_EQ(buffer.rest(), "no end");
  }
}

TEST(LineBuffer, KeepsLinesThatWereNotTakenBeforeMoreArrived) {
  LineBuffer buffer;
  buffer.Append("a\nb\n");
  EXPECT_EQ(buffer.Take(), "a");
  buffer.Append("c\n");
  EXPECT_EQ(buffer.Take(), "b");
  EXPECT_EQ(buffer.Take(), "c");
  EXPECT_EQ(buffer.Take(), std::nullopt);
}

}  // namespace
}  // namespace cleave
