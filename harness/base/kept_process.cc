// See kept_process.h. Each byte from Cleave asks the keeper for SIGTERM, and the end of the stream
// for SIGKILL. The keeper answers with one Ending.
#include "harness/base/kept_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/signalfd.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <csignal>
#include <fstream>
#include <iterator>

namespace cleave {
namespace {

constexpr int kNotExecuted = 127;

std::vector<pid_t> ChildrenOfKeeper() {
  while (waitpid(-1, nullptr, WNOHANG) > 0) {
  }
  std::ifstream list("/proc/thread-self/children");
  return {std::istream_iterator<pid_t>(list), {}};
}

/// Returns how many there were. The children of each one become the keeper's in their turn.
int KillOrphans() {
  // The last program of a pipe, or a helper that was told to stop, may need a moment.
  constexpr int kMoments = 20, kMoment = 10;  // milliseconds
  for (int i = 0; i < kMoments && !ChildrenOfKeeper().empty(); ++i) poll(nullptr, 0, kMoment);
  int killed = 0;
  for (auto orphans = ChildrenOfKeeper(); !orphans.empty(); orphans = ChildrenOfKeeper()) {
    for (const pid_t orphan : orphans) kill(orphan, SIGKILL);
    for (const pid_t orphan : orphans) killed += waitpid(orphan, nullptr, 0) == orphan;
  }
  return killed;
}

/// Returns the command's wait status.
int AwaitKeptCommand(pid_t command, int line, int exits) {
  for (pollfd waits[] = {{line, POLLIN, 0}, {exits, POLLIN, 0}};; poll(waits, 2, -1)) {
    signalfd_siginfo any;
    if (waits[1].revents != 0) std::ignore = read(exits, &any, sizeof any);
    int status = 0;
    for (pid_t ended = 0; (ended = waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == command) return status;
    }
    if (waits[0].revents == 0) continue;
    char byte = 0;
    const bool gently = read(line, &byte, 1) == 1;
    kill(-command, gently ? SIGTERM : SIGKILL);
    if (!gently) waits[0].fd = -1;
  }
}

[[noreturn]] void Keep(const ChildOptions& options, int line) {
  sigset_t signals;
  sigfillset(&signals);
  sigprocmask(SIG_SETMASK, &signals, nullptr);  // The handlers are Cleave's.
  setsid();
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  KeptProcess::Ending ending = {{.code = kNotExecuted}};
  const auto tell = [&] {
    send(line, &ending, sizeof ending, MSG_NOSIGNAL);
    _exit(0);
  };
  try {
    const ChildProcess command(options);
    // Copies of Cleave's descriptors would keep its connections, pipes and locks open.
    line = dup2(line, 0);
    close_range(1, ~0U, 0);
    sigemptyset(&signals);
    sigaddset(&signals, SIGCHLD);
    const int status = AwaitKeptCommand(command.pid(), line, signalfd(-1, &signals, 0));
    ending = {
        {WIFEXITED(status) ? WEXITSTATUS(status) : -1, WIFSIGNALED(status) ? WTERMSIG(status) : 0},
        KillOrphans()};
    tell();
  } catch (const std::exception& error) {
    dprintf(options.error, "%s\n", error.what());
  }
  tell();
  std::abort();
}

}  // namespace

KeptProcess::KeptProcess(const ChildOptions& options) {
  int ends[2];
  Checked(socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends), "socketpair");
  line_ = ScopedFd(ends[0]);
  const ScopedFd other(ends[1]);
  keeper_ = Checked(fork(), "fork");
  if (keeper_ == 0) Keep(options, other.get());
}

bool KeptProcess::Running() const {
  pollfd wait = {line_.get(), POLLIN, 0};
  return !ending_ && poll(&wait, 1, 0) <= 0;
}

void KeptProcess::Terminate() const { send(line_.get(), "t", 1, MSG_NOSIGNAL); }

KeptProcess::Ending KeptProcess::Kill() {
  if (ending_) return *ending_;
  shutdown(line_.get(), SHUT_WR);
  while (waitpid(keeper_, nullptr, 0) < 0 && errno == EINTR) {
  }
  Ending ending = {{.signal = SIGKILL}};  // if somebody has killed the keeper
  recv(line_.get(), &ending, sizeof ending, MSG_DONTWAIT);
  return *(ending_ = ending);
}

}  // namespace cleave
