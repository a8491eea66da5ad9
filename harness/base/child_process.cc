// Starts a process with posix_spawn, which does not copy a large controller's memory. The process
// leads its own session. So a terminal's signals do not reach it, and End also kills the processes
// that it started.
#include "harness/base/child_process.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <sstream>
#include <system_error>

#include "harness/base/child_mounts.h"

namespace cleave {
namespace {

std::vector<char*> Pointers(const std::vector<std::string>& texts) {
  std::vector<char*> pointers;
  for (const std::string& text : texts) pointers.push_back(const_cast<char*>(text.c_str()));
  pointers.push_back(nullptr);
  return pointers;
}

class SpawnActions {
 public:
  explicit SpawnActions(const ChildOptions& options) {
    posix_spawn_file_actions_init(&actions_);
    int target = 0;
    for (const int fd : {options.in, options.out, options.error}) {
      // Above the standard streams, so that no descriptor is overwritten before it is used.
      streams_[target] = ScopedFd(fcntl(fd, F_DUPFD_CLOEXEC, 3));
      posix_spawn_file_actions_adddup2(&actions_, streams_[target].get(), target);
      ++target;
    }
    posix_spawn_file_actions_addclosefrom_np(&actions_, 3);
    posix_spawn_file_actions_addchdir_np(&actions_, options.directory.c_str());
  }
  ~SpawnActions() { posix_spawn_file_actions_destroy(&actions_); }
  SpawnActions(const SpawnActions&) = delete;
  SpawnActions& operator=(const SpawnActions&) = delete;
  const posix_spawn_file_actions_t* get() const { return &actions_; }

 private:
  std::array<ScopedFd, 3> streams_;
  posix_spawn_file_actions_t actions_;
};

/// The new process ignores and blocks no signals.
class SpawnAttributes {
 public:
  explicit SpawnAttributes(bool session) {
    posix_spawnattr_init(&attributes_);
    sigset_t all, none;
    sigfillset(&all);
    sigemptyset(&none);
    posix_spawnattr_setsigdefault(&attributes_, &all);
    posix_spawnattr_setsigmask(&attributes_, &none);
    posix_spawnattr_setflags(&attributes_, (session ? POSIX_SPAWN_SETSID : POSIX_SPAWN_SETPGROUP) |
                                               POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK);
  }
  ~SpawnAttributes() { posix_spawnattr_destroy(&attributes_); }
  SpawnAttributes(const SpawnAttributes&) = delete;
  SpawnAttributes& operator=(const SpawnAttributes&) = delete;
  const posix_spawnattr_t* get() const { return &attributes_; }

 private:
  posix_spawnattr_t attributes_;
};

}  // namespace

std::string FindUserProgram(const std::string& name) {
  if (name.find('/') != std::string::npos) return name;
  const char* path = std::getenv("PATH");
  std::istringstream folders(path != nullptr ? path : "/usr/bin:/bin");
  for (std::string folder; std::getline(folders, folder, ':');) {
    const std::filesystem::path program = std::filesystem::path(folder) / name;
    if (access(program.c_str(), X_OK) == 0 && !is_directory(program)) return program;
  }
  return "";
}

ChildProcess::ChildProcess(const ChildOptions& options) {
  std::vector<std::string> variables;
  for (const auto& [name, value] : options.environment) variables.push_back(name + "=" + value);
  const SpawnActions actions(options);
  const SpawnAttributes attributes(options.session);
  const ScopedFd mounts = MountsFor(options.environment);
  int error = 0;
  const auto spawn = [&] {
    if (mounts.get() >= 0) {
      std::error_code gone;  // Only relative paths need the working directory, which setns resets.
      const std::filesystem::path here = std::filesystem::current_path(gone);
      Checked(setns(mounts.get(), CLONE_NEWNS), "entering the private files");
      std::filesystem::current_path(here, gone);
    }
    error = posix_spawn(&pid_, options.argv.at(0).c_str(), actions.get(), attributes.get(),
                        Pointers(options.argv).data(), Pointers(variables).data());
  };
  mounts.get() >= 0 ? WithOwnMounts(spawn) : spawn();
  if (error != 0) {
    throw std::system_error(error, std::generic_category(), "cannot execute " + options.argv[0]);
  }
}

ChildProcess::~ChildProcess() { End(); }

bool ChildProcess::Running() const {
  if (!words_.empty()) return false;
  siginfo_t info = {};
  return waitid(P_PID, pid_, &info, WEXITED | WNOHANG | WNOWAIT) == 0 && info.si_pid == 0;
}

const std::string& ChildProcess::End() {
  if (!words_.empty()) return words_;
  kill(-pid_, SIGKILL);
  kill(pid_, SIGKILL);  // Without a session, it may have left its group.
  int status = 0;
  while (waitpid(pid_, &status, 0) < 0 && errno == EINTR) {
  }
  if (WIFEXITED(status)) ending_.code = WEXITSTATUS(status);
  if (WIFSIGNALED(status)) ending_.signal = WTERMSIG(status);
  words_ = WIFEXITED(status) ? "exited with " + std::to_string(ending_.code)
                             : "killed by signal " + std::to_string(ending_.signal);
  return words_;
}

PipedProcess::Pipe::Pipe() {
  int ends[2];
  Checked(pipe2(ends, O_CLOEXEC), "pipe");
  read = ScopedFd(ends[0]);
  write = ScopedFd(ends[1]);
}

PipedProcess::PipedProcess(ChildOptions options, Pipe input, Pipe output)
    : ChildProcess({std::move(options.argv), std::move(options.environment),
                    std::move(options.directory), input.read.get(), output.write.get(),
                    options.error}),
      to(std::move(input.write)),
      from(std::move(output.read)) {}

}  // namespace cleave
