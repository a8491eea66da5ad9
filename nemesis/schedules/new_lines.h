// Lines that nodes write into their logs from now on.
#pragma once

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "nemesis/logs/log_pattern.h"

namespace cleave {

/// Reads the files of folders, without those in folders below.
class NewLines {
 public:
  NewLines() = default;
  /// Leaves out what is in the files now.
  explicit NewLines(std::vector<std::filesystem::path> folders);

  /// Whether a line matches that was completed since the last call, in a file of this folder; "":
  /// of any.
  bool Match(LogPattern& pattern, const std::filesystem::path& folder = {});

 private:
  struct File {
    std::uintmax_t read = 0;  // bytes
    std::string rest;         // the beginning of a line that is not complete
  };
  /// What was added since the last call, up to the last complete line.
  std::string Added(const std::filesystem::path& path, std::uintmax_t size);

  std::vector<std::filesystem::path> folders_;
  std::map<std::filesystem::path, File> files_;
};

}  // namespace cleave
