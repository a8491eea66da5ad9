// Makes the private namespaces, with three processes. The caller relays signals. Pid 1 of the new
// pid namespace reaps orphans. Its child runs `inner`, because the kernel denies pid 1 the ordinary
// treatment of signals.
#include "harness/cluster/processes/private_namespaces.h"

#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <sstream>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/cluster/processes/machine_sockets.h"
#include "harness/cluster/processes/relay_signals.h"

namespace cleave {
namespace {

constexpr int kKilledExitCode = 255;  // "the harness or the environment failed"
int exit_code_of_crash = kKilledExitCode;
bool in_private_namespaces = false;

std::string ReadWord(const std::string& path) {
  std::ifstream file(path);
  std::string word;
  file >> word;
  return word;
}

bool WriteWhole(const std::string& path, const std::string& text) {
  const ScopedFd fd(open(path.c_str(), O_WRONLY | O_CLOEXEC));
  return fd.get() >= 0 && write(fd.get(), text.data(), text.size()) == ssize_t(text.size());
}

/// Maps every id that this process's user namespace knows to itself.
std::string IdentityMap(const std::string& path) {
  std::ifstream file(path);
  std::ostringstream map;
  for (uint64_t inside, outside, count; file >> inside >> outside >> count;) {
    map << inside << ' ' << inside << ' ' << count << '\n';
  }
  return map.str();
}

bool SharesUserNamespace(pid_t pid) {
  struct stat ours, theirs;
  return stat("/proc/self/ns/user", &ours) == 0 &&
         stat(("/proc/" + std::to_string(pid) + "/ns/user").c_str(), &theirs) == 0 &&
         ours.st_ino == theirs.st_ino;
}

/// Maps the users of the new namespace. Root keeps all users, so that it may still write wherever
/// it could. Anyone else becomes root, and the only user. Returns what failed, or "".
std::string WriteIdMaps(pid_t pid) {
  if (SharesUserNamespace(pid)) return "";
  const std::string proc = "/proc/" + std::to_string(pid) + "/";
  if (geteuid() == 0 && WriteWhole(proc + "uid_map", IdentityMap("/proc/self/uid_map"))) {
    if (WriteWhole(proc + "gid_map", IdentityMap("/proc/self/gid_map"))) return "";
  } else if (!WriteWhole(proc + "uid_map", "0 " + std::to_string(geteuid()) + " 1")) {
    return std::string("writing uid_map: ") + strerror(errno);
  }
  // An unprivileged user may map a group only after giving up setgroups.
  WriteWhole(proc + "setgroups", "deny");
  if (WriteWhole(proc + "gid_map", "0 " + std::to_string(getegid()) + " 1")) return "";
  return std::string("writing gid_map: ") + strerror(errno);
}

/// Says which settings of this machine forbid namespaces, and how to change them.
std::string Remedies() {
  std::string text;
  if (ReadWord("/proc/sys/kernel/unprivileged_userns_clone") == "0") {
    text +=
        "\n  kernel.unprivileged_userns_clone is 0: "
        "run `sysctl -w kernel.unprivileged_userns_clone=1` as root";
  }
  if (ReadWord("/proc/sys/kernel/apparmor_restrict_unprivileged_userns") == "1") {
    text +=
        "\n  AppArmor restricts user namespaces: "
        "run `sysctl -w kernel.apparmor_restrict_unprivileged_userns=0` as root";
  }
  for (const char* kind : {"user", "mnt", "net", "pid", "uts"}) {
    const std::string name = std::string("max_") + kind + "_namespaces";
    if (ReadWord("/proc/sys/user/" + name) == "0") {
      text += "\n  user." + name + " is 0: run `sysctl -w user." + name + "=10000` as root";
    }
  }
  std::ifstream status("/proc/self/status");
  for (std::string line; std::getline(status, line);) {
    if (line == "Seccomp:\t2") {
      text +=
          "\n  a seccomp filter is on, as in a container: allow it, e.g. "
          "`docker run --security-opt seccomp=unconfined --security-opt systempaths=unconfined`";
    }
  }
  if (!text.empty()) return text;
  return "\n  nothing known forbids it here: the kernel may lack namespaces (CONFIG_USER_NS, "
         "CONFIG_NET_NS, CONFIG_PID_NS), or the program runs in a chroot; "
         "see harness/cluster/README.md";
}

[[noreturn]] void Fail(const std::string& what) {
  throw NamespaceError("cannot make private namespaces (" + what + "):" + Remedies());
}

/// Forks into new namespaces. This is not glibc's fork, because the child itself must become pid 1
/// with the caller as its parent. Otherwise it could not ask to die with the caller.
pid_t CloneInto(int namespaces) {
  return pid_t(syscall(SYS_clone, namespaces | SIGCHLD, nullptr, nullptr, nullptr, nullptr));
}

pid_t CloneIntoPrivateNamespaces() {
  constexpr int kNamespaces = CLONE_NEWNS | CLONE_NEWNET | CLONE_NEWPID;
  const pid_t pid = CloneInto(kNamespaces | CLONE_NEWUSER);
  if (pid >= 0 || geteuid() != 0) return pid;
  const int error = errno;
  const pid_t without_user = CloneInto(kNamespaces);  // root needs no user namespace
  errno = error;
  return without_user;
}

/// Returns what failed, or "".
std::string PrepareMounts(const MachineSockets* sockets) try {
  if (mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr) < 0) {
    return std::string("making mounts private: ") + strerror(errno);
  }
  if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr) < 0) {
    return std::string("mounting /proc: ") + strerror(errno);
  }
  if (sockets != nullptr) sockets->Cover();
  return "";
} catch (const std::system_error& error) {
  return error.what();
}

/// The guard ends with the namespaces. Without it a command could reach a new socket, so its
/// failure ends the run.
void ForkSocketGuard(const MachineSockets& sockets, pid_t controller) {
  try {
    if (Checked(fork(), "starting the guard of sockets") != 0) return;
    prctl(PR_SET_NAME, "socket-guard");
    sockets.KeepCovered();
  } catch (const std::system_error& error) {
    fprintf(stderr, "cleave: %s\n", error.what());
  }
  kill(controller, SIGKILL);
  if (getpid() != 1) _exit(kKilledExitCode);
}

/// The exit code of a relayed child.
int ExitCode(int status, const char* who) {
  if (WIFEXITED(status)) return WEXITSTATUS(status);
  if (WTERMSIG(status) == RelayedInterrupt()) return exit_code_of_crash;  // The user knows.
  fprintf(stderr, "cleave: %s was killed by signal %d (%s)\n", who, WTERMSIG(status),
          strsignal(WTERMSIG(status)));
  return exit_code_of_crash;
}

[[noreturn]] void RunController(const std::function<int()>& inner, const sigset_t& mask) {
  sigprocmask(SIG_SETMASK, &mask, nullptr);
  signal(SIGTTOU, SIG_IGN);  // lets it print from a process group of its own
  exit(inner());
}

/// `go` gives a byte once the id maps are written. What fails here is written to `problem`.
[[noreturn]] void RunFirstProcess(const std::function<int()>& inner, const sigset_t& mask,
                                  const MachineSockets* sockets, ScopedFd go, ScopedFd problem) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  char byte;
  if (read(go.get(), &byte, 1) != 1)
    _exit(kKilledExitCode);  // the caller died before prctl, or gave up
  // Leaves the terminal's foreground group. Ctrl-C then reaches only the caller, which relays it.
  setpgid(0, 0);
  const std::string failure = PrepareMounts(sockets);
  if (!failure.empty()) {
    (void)!write(problem.get(), failure.data(), failure.size());
    _exit(kKilledExitCode);
  }
  const pid_t controller = fork();
  problem.Close();
  if (controller == 0) {
    go.Close();
    in_private_namespaces = true;
    RunController(inner, mask);
  }
  if (controller < 0) _exit(kKilledExitCode);
  if (sockets != nullptr) ForkSocketGuard(*sockets, controller);
  _exit(ExitCode(RelaySignals(controller), "the controller"));
}

std::string ReadAll(int fd) {
  std::string text;
  char buffer[256];
  for (ssize_t n; (n = read(fd, buffer, sizeof buffer)) > 0;) text.append(buffer, n);
  return text;
}

pid_t CloneOnThisNetwork() {
  const pid_t pid = CloneInto(CLONE_NEWNS | CLONE_NEWPID);
  return pid >= 0 ? pid : CloneInto(CLONE_NEWNS | CLONE_NEWPID | CLONE_NEWUSER);
}

int EnterNamespaces(pid_t (*make)(), const std::function<int()>& inner,
                    const MachineSockets* sockets) {
  int go[2], problem[2];
  Checked(pipe2(go, O_CLOEXEC), "pipe");
  ScopedFd go_read(go[0]), go_write(go[1]);
  Checked(pipe2(problem, O_CLOEXEC), "pipe");
  ScopedFd problem_read(problem[0]), problem_write(problem[1]);
  fflush(nullptr);  // otherwise both processes would write the buffered text
  const BlockedSignals blocked;
  signal(SIGCHLD, SIG_DFL);  // if it were ignored, children could not be waited for

  const pid_t pid = make();
  if (pid < 0) Fail(strerror(errno));
  if (pid == 0) {
    go_write.Close();
    problem_read.Close();
    RunFirstProcess(inner, blocked.mask(), sockets, std::move(go_read), std::move(problem_write));
  }
  problem_write.Close();
  go_read.Close();
  std::string failure = WriteIdMaps(pid);
  if (failure.empty()) {
    if (write(go_write.get(), "g", 1) != 1) failure = strerror(errno);
  }
  go_write.Close();
  if (failure.empty()) failure = ReadAll(problem_read.get());
  if (!failure.empty()) {
    kill(pid, SIGKILL);
    waitpid(pid, nullptr, 0);
    Fail(failure);
  }
  return ExitCode(RelaySignals(pid), "the first process of the namespaces");
}

}  // namespace

void SetExitCodeOfCrash(int code) { exit_code_of_crash = code; }

bool InPrivateNamespaces() { return in_private_namespaces; }

int EnterPrivateNamespaces(const std::function<int()>& inner,
                           const std::vector<std::filesystem::path>& shared) {
  const MachineSockets sockets(shared);
  return EnterNamespaces(CloneIntoPrivateNamespaces, inner, &sockets);
}

int EnterNamespacesOnThisNetwork(const std::function<int()>& inner) {
  return EnterNamespaces(CloneOnThisNetwork, inner, nullptr);
}

int RunInChild(const std::function<int()>& inner) {
  fflush(nullptr);
  const BlockedSignals blocked;
  signal(SIGCHLD, SIG_DFL);
  const pid_t caller = getpid(), pid = Checked(fork(), "fork");
  if (pid != 0) return ExitCode(RelaySignals(pid), "the controller");
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (getppid() != caller) _exit(kKilledExitCode);
  setpgid(0, 0);
  RunController(inner, blocked.mask());
}

}  // namespace cleave
