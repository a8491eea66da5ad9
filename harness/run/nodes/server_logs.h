// Follows the logs of a server: its output, and the *.log files in its node's log directory. No
// line is lost or read twice when a log is renamed, removed, truncated, or copied and truncated.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <filesystem>
#include <functional>
#include <string>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// Whether the name is that of a log which its rotation has compressed.
bool IsNameOfPackedFile(const std::string& name);

struct ServerLogLine {
  std::string text;
  std::string file;               // its name in the folder
  std::filesystem::path content;  // opens that file during the call, even if it was removed
  uint64_t offset = 0;
};

class ServerLogs {
 public:
  /// The files that it follows beside the output.
  enum Others : uint8_t { kLogFiles, kAllFiles, kNoOthers };

  ServerLogs() = default;
  /// Leaves out what the logs contain now. `output` is the name of the file for the output.
  ServerLogs(std::filesystem::path folder, std::string output, Others others = kLogFiles);

  /// Passes on the new lines. A line without its end may still grow, unless the server has `ended`.
  void Read(bool ended, const std::function<void(const ServerLogLine&)>& take);

 private:
  struct Log {
    std::string name;
    ScopedFd file;
    ino_t inode = 0;
    uint64_t read = 0;      // bytes
    std::string tail = {};  // the last of them, by which a copy or a truncation is recognised
  };

  /// Those that the folder has now, with the output first.
  std::vector<Log> Open() const;
  /// How much of this file has been read, under any name.
  uint64_t PlaceIn(const Log& log) const;

  std::filesystem::path folder_;
  std::string output_;
  Others others_ = kLogFiles;
  std::vector<Log> logs_;
};

}  // namespace cleave
