// Many servers colour their logs, even in a file.
#pragma once

#include <algorithm>
#include <string>

namespace cleave {

/// Removes a terminal's escape sequences for colours.
inline std::string WithoutColours(std::string line) {
  for (size_t at = 0; (at = line.find("\x1b[", at)) != std::string::npos;) {
    line.erase(at, std::min(line.find_first_not_of("0123456789;", at + 2), line.size()) - at + 1);
  }
  return line;
}

}  // namespace cleave
