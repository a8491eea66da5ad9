// The commands of a description file, ready to run: the program is found, and placeholders are
// filled in.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/child_process.h"
#include "harness/run/asio.h"
#include "targets/user/placeholders.h"

namespace cleave {

inline constexpr std::chrono::seconds kCheckTime{30};

class DescribedCommands {
 public:
  /// `environment` has placeholders, too. `hint` says what to do when something is missing.
  DescribedCommands(std::filesystem::path file, std::map<std::string, std::string> environment,
                    std::string hint)
      : file_(std::move(file)), environment_(std::move(environment)), hint_(std::move(hint)) {}

  /// Throws std::runtime_error with the file's name.
  [[noreturn]] void Fail(const std::string& words) const;
  /// On a line of its own, or "".
  std::string Hint() const { return hint_.empty() ? "" : "\n  " + hint_; }

  /// The command with its program as a path. A relative path starts at the folder of the file.
  /// Throws when the program does not exist.
  std::vector<std::string> Argv(const std::string& field, const std::vector<std::string>& command,
                                const Placeholders& values) const;
  /// A small environment with HOME={data}, and the variables of the file.
  std::map<std::string, std::string> EnvironmentOf(const Placeholders& values) const;
  /// The options for RunCommand or for a client, which run in the folder of the file.
  ChildOptions OnController(const std::string& field, const std::vector<std::string>& command,
                            const Placeholders& values) const;
  /// Runs the file's "check". Throws with its output and the hint if it fails.
  asio::awaitable<void> RequireCheck(const std::vector<std::string>& check,
                                     const Placeholders& values) const;

 private:
  const std::filesystem::path file_;
  const std::map<std::string, std::string> environment_;
  const std::string hint_;
};

}  // namespace cleave
