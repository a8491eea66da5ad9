// Tells a pipe from a file.
#pragma once

#include <filesystem>

namespace cleave {

/// Whether the path can be read only once, and has no folder of its own: a named pipe, standard
/// input, or what a shell makes of <(…).
inline bool IsPiped(const std::filesystem::path& path) {
  std::error_code ignored;
  return path == "-" || path == "/dev/stdin" || path.parent_path() == "/dev/fd" ||
         is_fifo(path, ignored);
}

}  // namespace cleave
