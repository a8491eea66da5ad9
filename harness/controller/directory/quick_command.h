// Starts one command thousands of times. Unlike ChildProcess, it prepares the arguments once, and
// gives the command no session: Linux makes a scheduling group for each, which costs time, and
// waits long for its first turn on a busy machine.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <initializer_list>
#include <map>
#include <string>
#include <vector>

namespace cleave {

class QuickCommand {
 public:
  /// `line` is for sh.
  QuickCommand(std::string line, const std::map<std::string, std::string>& variables,
               std::filesystem::path folder);

  /// What the line executes; the shell, unless it is only the path of a program with plain words.
  std::filesystem::path Program() const { return folder_ / words_[0]; }
  /// "" if it is not set.
  std::string Variable(const std::string& name) const;
  void SetLastVariable(const std::string& name, const std::string& value);

  /// The process leads a group. It has only these descriptors, as 0, 1 and so on, and each must be
  /// above its new number. The caller must wait for it. Throws std::system_error.
  pid_t Start(std::initializer_list<int> descriptors);

 private:
  std::string line_;
  std::vector<std::string> words_, variables_;
  std::filesystem::path folder_;
};

}  // namespace cleave
