// See new_lines.h.
#include "nemesis/schedules/new_lines.h"

#include <fstream>
#include <sstream>
#include <utility>

namespace cleave {
namespace {

namespace fs = std::filesystem;

/// The sizes of the files. A file that disappears meanwhile is left out.
std::map<fs::path, std::uintmax_t> Sizes(const std::vector<fs::path>& folders) {
  std::map<fs::path, std::uintmax_t> sizes;
  for (const fs::path& folder : folders) {
    std::error_code error;
    for (const auto& entry : fs::directory_iterator(folder, error)) {
      if (!entry.is_regular_file(error)) continue;
      const std::uintmax_t size = entry.file_size(error);
      if (!error) sizes[entry.path()] = size;
    }
  }
  return sizes;
}

}  // namespace

NewLines::NewLines(std::vector<fs::path> folders) : folders_(std::move(folders)) {
  for (const auto& [path, size] : Sizes(folders_)) files_[path].read = size;
}

bool NewLines::Match(LogPattern& pattern, const fs::path& folder) {
  for (const auto& [path, size] : Sizes(folders_)) {
    if (!folder.empty() && path.parent_path() != folder) continue;
    std::istringstream lines(Added(path, size));
    for (std::string line; std::getline(lines, line);) {
      if (pattern.FoundIn(line)) return true;
    }
  }
  return false;
}

std::string NewLines::Added(const fs::path& path, std::uintmax_t size) {
  File& file = files_[path];
  if (size <= file.read) return "";
  std::string text(size - file.read, '\0');
  std::ifstream in(path, std::ios::binary);
  in.seekg(static_cast<std::streamoff>(file.read));
  in.read(text.data(), static_cast<std::streamsize>(text.size()));
  text.resize(static_cast<size_t>(in.gcount()));
  file.read += text.size();
  text = std::exchange(file.rest, "") + text;
  const size_t end = text.rfind('\n') + 1;  // 0 if no line is complete
  file.rest = text.substr(end);
  text.resize(end);
  return text;
}

}  // namespace cleave
