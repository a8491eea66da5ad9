// Quotes a word for a shell, and splits a line as a shell does.
#pragma once

#include <optional>
#include <string>
#include <vector>

namespace cleave {

/// Every POSIX shell reads the result as exactly this word.
inline std::string QuotedForSh(const std::string& word) {
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

/// It knows quotes and backslashes, and expands nothing. Returns nothing if a quote is not closed.
std::optional<std::vector<std::string>> SplitAsSh(const std::string& line);

}  // namespace cleave
