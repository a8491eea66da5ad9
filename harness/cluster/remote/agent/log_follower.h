// Appends the output of a command such as `tail -F` to a file. The command ends with this object,
// and with this process, also after SIGKILL.
#pragma once

#include <fcntl.h>

#include <optional>

#include "harness/base/child_process.h"
#include "harness/base/scoped_fd.h"

namespace cleave {

class LogFollower {
 public:
  /// The streams of `command` are ignored.
  LogFollower(ChildOptions command, const std::filesystem::path& file) {
    int ends[2];
    Checked(pipe2(ends, O_CLOEXEC), "pipe");
    const ScopedFd input(ends[0]);
    alive_ = ScopedFd(ends[1]);
    const ScopedFd log(
        Checked(open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644), file));
    command.argv.insert(command.argv.begin(),
                        {"/bin/sh", "-c", R"("$@" & read -r _; kill 0)", "-"});
    command.in = input.get();
    command.out = command.error = log.get();
    process_.emplace(command);
  }

 private:
  std::optional<ChildProcess> process_;
  ScopedFd alive_;
};

}  // namespace cleave
