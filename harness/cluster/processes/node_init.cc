// Runs a node's program in namespaces of its own.
#include "harness/cluster/processes/node_init.h"

#include <fcntl.h>
#include <linux/close_range.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/wait.h>

#include <algorithm>
#include <filesystem>
#include <string>
#include <system_error>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/base/unprivileged.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/clock/with_clock.h"
#include "harness/cluster/processes/crash_files.h"
#include "harness/cluster/processes/machine_guards.h"
#include "harness/cluster/processes/preloaded.h"
#include "harness/cluster/processes/private_tmp.h"
#include "harness/cluster/processes/relay_signals.h"
#include "harness/cluster/processes/server_tree.h"
#include "harness/run/faults/call_traps.h"
#include "harness/run/nodes/kernel_settings.h"
#include "harness/run/nodes/private_files.h"

namespace cleave {
namespace {

constexpr int kFailed = 255;

/// Sends one line to the controller. If the controller is gone, the line is lost, and that does not
/// matter.
void Report(int fd, const std::string& line) {
  (void)!write(fd, (line + "\n").data(), line.size() + 1);
}

[[noreturn]] void Fail(int report, int error, const std::string& what) {
  Report(report, "error " + std::to_string(error) + " " + what);
  _exit(kFailed);
}

void Require(int result, int report, const char* what) {
  if (result < 0) Fail(report, errno, what);
}

/// Resets all signals, so that the program does not inherit what the controller ignores or blocks.
void ResetSignals() {
  for (int number = 1; number <= SIGRTMAX; ++number) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, nullptr);
}

/// Tells the parent why the program was not executed.
struct StartFailure {
  int error = 0;
  bool executing = false;  // false: it could not become another user
};

/// Starts the program and returns its pid once it was executed. A pipe that closes on exec tells
/// when.
pid_t StartProgram(char** argv, bool not_root, int report) {
  int executed[2];
  Require(pipe2(executed, O_CLOEXEC), report, "pipe");
  const pid_t pid = fork();
  Require(pid, report, "fork");
  if (pid == 0) {
    ResetSignals();
    OfferToOomKiller();
    NameFirstProcess();
    close_range(3, ~0u, CLOSE_RANGE_CLOEXEC);  // what the controller's own parent left open
    StartFailure failure;
    if (not_root) failure.error = BecomeUnprivileged();
    if (failure.error == 0) {
      execvp(argv[0], argv);
      failure = {errno, true};
    }
    (void)!write(executed[1], &failure, sizeof failure);
    _exit(kFailed);
  }
  close(executed[1]);
  StartFailure failure;
  if (read(executed[0], &failure, sizeof failure) == sizeof failure) {
    Fail(report, failure.error,
         (failure.executing ? "cannot execute "
                            : "cannot make a user namespace in which root is another user for ") +
             std::string(argv[0]));
  }
  close(executed[0]);
  return pid;
}

/// Each start has a new pid namespace, which counts from 1 again. Some stores tell the lives of a
/// server apart by its process id. The steps are wide, so that its children get new ids too, and
/// so that no process has the id in an old pid file. The nodes differ too, because a server may
/// seed its election timeouts with its id.
void SkipProcessIds(int earlier_nodes, int earlier_starts) {
  constexpr int64_t kStep = 997, kNodeStep = 131, kIds = 30'011;  // primes; pid_max may be 32,768
  constexpr int kSmallStep = 40, kSmallSteps = 25;                // if each id costs a fork
  const int64_t skipped = (earlier_starts * kStep + earlier_nodes * kNodeStep) % kIds;
  if (skipped == 0) return;
  const std::string last = std::to_string(1 + skipped);
  // The file belongs to the writer's pid namespace. Some kernels and containers do not offer it.
  const ScopedFd file(open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC));
  if (write(file.get(), last.data(), last.size()) > 0) return;
  for (int i = 0; i < earlier_starts % kSmallSteps * kSmallStep + earlier_nodes; ++i) {
    const pid_t pid = fork();
    if (pid == 0) _exit(0);
    if (pid > 0) waitpid(pid, nullptr, 0);
  }
}

/// 0 for n1, and for a name without a number.
int NodesBefore(const std::string& hostname) {
  return std::max(atoi(hostname.c_str() + (hostname.find_last_not_of("0123456789") + 1)), 1) - 1;
}

void MountOwn(const char* directory, int report) {
  if (mount("tmpfs", directory, "tmpfs", MS_NOSUID | MS_NODEV, nullptr) == 0) return;
  if (errno != ENOENT) Fail(report, errno, std::string("mounting ") + directory);
}

/// Servers keep sockets and pid files in /run, in folders that their packages have made. So the
/// node gets empty folders with the same names.
void MountOwnRun(int report) {
  namespace fs = std::filesystem;
  std::vector<fs::path> folders;
  std::error_code ignored;
  for (const fs::directory_entry& entry : fs::directory_iterator("/run", ignored)) {
    if (entry.is_directory(ignored) && !entry.is_symlink(ignored)) folders.push_back(entry.path());
  }
  MountOwn("/run", report);
  for (const fs::path& folder : folders) fs::create_directory(folder, ignored);
}

/// An agent without root may not join even the net namespace that it is in.
int JoinNetwork(int net_namespace) {
  struct stat own = {}, wanted = {};
  const bool known = stat("/proc/self/ns/net", &own) == 0 && fstat(net_namespace, &wanted) == 0;
  return known && own.st_ino == wanted.st_ino ? 0 : setns(net_namespace, CLONE_NEWNET);
}

/// Returns the folder in which the program starts. The launcher stays outside, with the real disk.
std::string EnterView(int view, const std::filesystem::path& disk, int report) {
  const std::optional<ViewRecord> record = ViewRecord::Read(disk.parent_path());
  if (!record) Fail(report, ENOENT, "reading the record of the private files");
  Require(setns(view, CLONE_NEWNS), report, "entering the private files");
  Require(unshare(CLONE_NEWNS), report, "copying the mounts of the private files");
  unsetenv(kViewOfNode);
  const bool in_data = getenv(kStartInData) != nullptr;
  unsetenv(kStartInData);
  return in_data ? (disk / kOwnLayer).string() : record->folder;
}

bool HasLivingOrphans() {
  pid_t ended = 1;
  while (ended > 0) ended = waitpid(-1, nullptr, WNOHANG);
  return ended == 0;
}

/// The main function of the node's pid 1. `in_session`: the launcher has made the node's session.
[[noreturn]] void RunInit(char** argv, int report, bool in_session) {
  const bool not_root = strcmp(argv[4], "user") == 0;
  const char* hostname = argv[5];
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  in_session ? setpgid(0, 0) : setsid();
  const char* const view = getenv(kViewOfNode);
  const std::string directory = view != nullptr ? EnterView(atoi(view), argv[6], report) : argv[6];
  Require(mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), report,
          "making mounts private");
  Require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr), report,
          "mounting /proc");
  // Each node gets its own /dev/shm, so leftovers of a killed program cannot reach other nodes and
  // vanish with the node.
  MountOwn("/dev/shm", report);
  if (view == nullptr) MountOwnRun(report);
  if (const char* kept = getenv(kKeptInTmp)) {
    Require(MountPrivateTmp(kept), report, "mounting a private /tmp");
    unsetenv(kKeptInTmp);
  }
  Require(sethostname(hostname, strlen(hostname)), report,
          "sethostname (in a container: --security-opt seccomp=unconfined)");
  Require(chdir(directory.c_str()), report, directory.c_str());
  PrepareCrashFiles();
  if (*argv[7] != 0) Preload(Preloaded::kRepeatCalls, "/dev/shm/.cleave-calls.so");
  const char* const starts = getenv(kEarlierStarts);
  SkipProcessIds(NodesBefore(hostname), starts != nullptr ? atoi(starts) : 0);
  try {
    if (getenv(kTunesKernelVariable) == nullptr) ProtectKernelSettings();
  } catch (const std::system_error& error) {
    Fail(report, error.code().value(), "protecting the kernel's settings");
  }
  unsetenv(kEarlierStarts);
  unsetenv(kLogsToOutput);
  const pid_t program = StartProgram(argv + 9, not_root, report);
  Report(report, "started");
  const ServerEnd end = AwaitServer(program);
  if (end.status == 0 && !end.stopped && HasLivingOrphans()) Report(report, "daemonized");
  Report(report, "status " + std::to_string(end.status));
  _exit(0);
}

std::filesystem::path& ChosenLauncher() {
  static std::filesystem::path program;
  return program;
}

}  // namespace

void UseLauncher(std::filesystem::path program) { ChosenLauncher() = std::move(program); }

int LauncherDescriptor() {
  static const ScopedFd kProgram = [] {
    const char* const chosen = ChosenLauncher().c_str();
    const char* const path = access(chosen, X_OK) == 0 ? chosen : "/proc/self/exe";
    return ScopedFd(Checked(open(path, O_PATH | O_CLOEXEC), path));
  }();
  return kProgram.get();
}

bool IsNodeInit(int argc, char** argv) {
  return (argc > 9 && strcmp(argv[1], kNodeInitCommand) == 0) || IsClockReader(argc, argv) ||
         IsWithClock(argc, argv);
}

int NodeInitMain(int argc, char** argv) {
  if (IsClockReader(argc, argv)) return ClockReaderMain(argv);
  if (IsWithClock(argc, argv)) WithClockMain(argv);
  prctl(PR_SET_NAME, "cleave-launcher");  // It would have the number of its descriptor.
  const int net_namespace = atoi(argv[2]);
  const int report = atoi(argv[3]);
  fcntl(report, F_SETFD, FD_CLOEXEC);
  Require(JoinNetwork(net_namespace), report, "joining the node's net namespace");
  close(net_namespace);
  const int own_pid_namespace = open("/proc/self/ns/pid", O_RDONLY | O_CLOEXEC);
  Require(unshare(CLONE_NEWPID | CLONE_NEWNS | CLONE_NEWUTS | CLONE_NEWIPC), report,
          "making the node's namespaces");
  const int board = atoi(argv[8]);
  // Linux shares the processors between sessions (see autogroup in sched(7)). In the controller's
  // session, the answer to each held call would queue behind the clients and the other launchers.
  const bool in_session = board >= 0 && setsid() >= 0;
  NodeCalls calls;
  Require(calls.Hold(argv[6], argv[7], board), report, "watching the system calls of the node");
  const BlockedSignals blocked;
  const pid_t init = fork();
  Require(init, report, "fork");
  if (init == 0) RunInit(argv, report, in_session);
  Require(calls.Serve(own_pid_namespace), report, "returning to the pid namespace");
  Report(report, "init " + std::to_string(init));
  RelaySignals(init);
  _exit(0);
}

}  // namespace cleave
