// Quotes a word for a shell.
#pragma once

#include <string>

namespace cleave {

/// Every POSIX shell reads the result as exactly this word.
inline std::string QuotedForSh(const std::string& word) {
  std::string quoted = "'";
  for (const char c : word) quoted += c == '\'' ? "'\\''" : std::string(1, c);
  return quoted + "'";
}

}  // namespace cleave
