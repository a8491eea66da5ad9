// For tests: runs the built program as a user would.
#pragma once

#include <sys/wait.h>

#include <array>
#include <cstdio>
#include <stdexcept>
#include <string>

#include "harness/base/temporary_directory_test.h"

namespace cleave {

struct ProgramResult {
  int exit_code = -1;
  std::string output;  // standard output and error together
};

/// Runs a shell command line.
inline ProgramResult RunShell(const std::string& command) {
  FILE* pipe = popen((command + " 2>&1").c_str(), "r");
  if (pipe == nullptr) throw std::runtime_error("popen failed");
  ProgramResult result;
  std::array<char, 4096> buffer;
  while (const size_t n = fread(buffer.data(), 1, buffer.size(), pipe)) {
    result.output.append(buffer.data(), n);
  }
  const int status = pclose(pipe);
  result.exit_code = WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
  return result;
}

/// The program's path, quoted for a shell because it may contain spaces. Also works inside single
/// quotes.
constexpr char kProgram[] = "\"" CLEAVE_PROGRAM "\"";

/// Runs `cleave ARGUMENTS`, at most two minutes.
inline ProgramResult RunCleave(const std::string& arguments) {
  return RunShell(std::string("timeout 120 ") + kProgram + " " + arguments);
}

/// Copies the programs and the targets into `folder`, as an installation has them, because other
/// users may be unable to read the checkout. Returns the path of the copied program.
inline std::string CopyForOtherUsers(const TemporaryDirectory& folder) {
  const std::string targets = std::filesystem::path(__FILE__).parent_path() / "../../targets";
  const ProgramResult copied = RunShell(
      "(cd " + folder.path().string() + " && mkdir -p bin share/cleave && cp " + kProgram + " " +
      kProgram + "-node bin && cp -r \"" + targets + "\" share/cleave && chmod -R a+rX .)");
  if (copied.exit_code != 0) throw std::runtime_error(copied.output);
  return folder.path() / "bin/cleave";
}

}  // namespace cleave
