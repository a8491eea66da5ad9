// See split.h.
#include "harness/base/split.h"

#include <algorithm>
#include <ranges>

namespace cleave {

std::vector<std::string> SplitAt(std::string_view text, char separator) {
  auto parts = text | std::views::split(separator) | std::ranges::to<std::vector<std::string>>();
  if (text.ends_with(separator)) parts.pop_back();
  return parts;
}

std::vector<std::string> SplitWords(std::string_view text) {
  std::string spaced(text);
  std::ranges::replace_if(spaced, [](char c) { return c >= '\t' && c <= '\r'; }, ' ');
  std::vector<std::string> words = SplitAt(spaced, ' ');
  std::erase(words, "");
  return words;
}

}  // namespace cleave
