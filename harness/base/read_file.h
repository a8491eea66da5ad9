// Reads a whole file.
#pragma once

#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>

namespace cleave {

/// Empty if the file cannot be read. That includes a file in /proc whose process has gone since the
/// opening, where a stream's iterator would throw.
inline std::string ContentOfFile(const std::filesystem::path& file) {
  std::ostringstream text;
  text << std::ifstream(file, std::ios::binary).rdbuf();
  return std::move(text).str();
}

}  // namespace cleave
