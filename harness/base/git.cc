// See git.h.
#include "harness/base/git.h"

#include <sys/mman.h>
#include <unistd.h>

#include <fstream>
#include <iterator>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"
#include "harness/base/format.h"
#include "harness/base/program_output.h"

namespace cleave {
namespace {

/// Git refuses a checkout of another user unless the caller's own settings allow it. A hook's
/// GIT_DIR is left out, because it may lead to another repository.
std::map<std::string, std::string> EnvironmentOfGit() {
  std::map<std::string, std::string> variables = MinimalEnvironment("/");
  for (char** entry = environ; *entry != nullptr; ++entry) {
    const std::string text = *entry, name = text.substr(0, text.find('='));
    if (name == "HOME" || name == "XDG_CONFIG_HOME" || name == "SUDO_UID" ||
        name.starts_with("GIT_CONFIG_")) {
      variables[name] = EnvironmentVariable(name.c_str());
    }
  }
  return variables;
}

}  // namespace

std::string GitOutput(const std::filesystem::path& folder, std::vector<std::string> arguments,
                      std::string* error) {
  const std::string git = FindUserProgram("git");
  if (git.empty() && error != nullptr) *error = "git is not installed";
  if (std::error_code absent; git.empty() || !is_directory(folder, absent)) return "";
  const ScopedFd errors(Checked(memfd_create("git", MFD_CLOEXEC), "memfd_create"));
  // A monitor of the file system would outlive the command.
  arguments.insert(arguments.begin(), {git, "--no-optional-locks", "-c", "core.fsmonitor=false"});
  std::string text = OutputOfProgram({arguments, EnvironmentOfGit(), folder, -1, -1, errors.get()});
  if (error != nullptr) {
    std::getline(std::ifstream(Format("/proc/self/fd/{}", errors.get())), *error);
  }
  return text;
}

}  // namespace cleave
