// Starts one command thousands of times. Unlike ChildProcess, it prepares the arguments once, and
// gives the command no session: Linux makes a scheduling group for each, which costs time, and
// waits long for its first turn on a busy machine.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

namespace cleave {

class QuickCommand {
 public:
  /// `line` is for sh.
  QuickCommand(std::string line, const std::map<std::string, std::string>& variables,
               std::filesystem::path folder);

  /// The process leads a group, and has only these descriptors, which must be above 2. The caller
  /// must wait for it. Throws std::system_error.
  pid_t Start(int in, int out, int error);

 private:
  std::string line_;
  std::vector<std::string> words_, variables_;
  std::filesystem::path folder_;
};

}  // namespace cleave
