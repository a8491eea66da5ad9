// See git.h.
#include "harness/base/git.h"

#include <fcntl.h>

#include <fstream>
#include <iterator>

#include "harness/base/child_process.h"
#include "harness/base/environment.h"

namespace cleave {

std::string GitOutput(const std::filesystem::path& folder, std::vector<std::string> arguments) {
  const std::string git = FindUserProgram("git");
  const ScopedFd nowhere(open("/dev/null", O_WRONLY | O_CLOEXEC));
  if (std::error_code absent; git.empty() || !is_directory(folder, absent)) return "";
  // A monitor of the file system would outlive the command.
  arguments.insert(arguments.begin(), {git, "--no-optional-locks", "-c", "core.fsmonitor=false"});
  const PipedProcess child({arguments, MinimalEnvironment("/"), folder, -1, -1, nowhere.get()});
  std::ifstream output("/proc/self/fd/" + std::to_string(child.from.get()));
  return {std::istreambuf_iterator<char>(output), {}};
}

}  // namespace cleave
