// Lines that nodes write into their logs from now on.
#pragma once

#include <filesystem>
#include <map>
#include <vector>

#include "harness/run/nodes/server_logs.h"
#include "nemesis/logs/log_pattern.h"

namespace cleave {

/// Reads the files of folders, without those in folders below.
class NewLines {
 public:
  NewLines() = default;
  /// Leaves out what is in the files now.
  explicit NewLines(const std::vector<std::filesystem::path>& folders);

  /// Whether a line matches that was completed since the last call, in a file of this folder; "":
  /// of any.
  bool Match(LogPattern& pattern, const std::filesystem::path& folder = {});

 private:
  std::map<std::filesystem::path, ServerLogs> logs_;  // by folder
};

}  // namespace cleave
