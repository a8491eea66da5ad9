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
#include <sys/types.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <system_error>
#include <utility>
#include <vector>

#include "harness/base/scoped_fd.h"
#include "harness/base/unprivileged.h"
#include "harness/cluster/calls/node_calls.h"
#include "harness/cluster/clock/node_clock.h"
#include "harness/cluster/processes/crash_files.h"
#include "harness/cluster/processes/namespace_processes.h"
#include "harness/cluster/processes/private_tmp.h"
#include "harness/cluster/processes/relay_signals.h"

namespace cleave {
namespace {

struct ServerEnd {
  int status = 0;        // the wait status of the program, or of the server behind it
  bool stopped = false;  // a signal had asked it to end
};

constexpr timespec kLookAtTree = {0, 20'000'000};

std::filesystem::path FolderInProc(pid_t pid) { return "/proc/" + std::to_string(pid); }

/// Whether a mask of /proc/…/status, such as "SigIgn:", has the signal.
bool MaskHas(const std::filesystem::path& task, const std::string& mask, int signal) {
  std::ifstream status(task / "status");
  for (std::string line; std::getline(status, line);) {
    if (!line.starts_with(mask)) continue;
    return (strtoull(line.c_str() + mask.size(), nullptr, 16) >> (signal - 1) & 1) != 0;
  }
  return false;
}

bool Catches(pid_t pid, int signal) { return MaskHas(FolderInProc(pid), "SigCgt:", signal); }

pid_t ParentOf(pid_t pid) {
  const std::optional<ProcessStat> stat = StatOf(pid);
  return stat ? stat->parent : 0;
}

bool RunsShell(pid_t pid) {
  std::error_code gone;
  const std::string name = read_symlink(FolderInProc(pid) / "exe", gone).filename();
  return name == "sh" || name == "dash" || name == "bash" || name == "zsh" || name == "busybox";
}

/// As `tee` does in `server | tee log`. It must outlive the server, and ends with its input.
bool OnlyReadsPipe(pid_t pid, int signal) {
  std::error_code gone;
  return is_fifo(FolderInProc(pid) / "fd/0", gone) && !RunsShell(pid) && !Catches(pid, signal) &&
         !MaskHas(FolderInProc(pid), "SigBlk:", signal);
}

/// Whether an ancestor may pass the signal on to this process, which would take a second one as
/// the order to end at once. A server's helper without a handler has nothing to finish.
bool MayGetItFromAncestor(pid_t pid, int signal) {
  for (pid_t above = ParentOf(pid); above > 1; above = ParentOf(above)) {
    if (Catches(above, signal) && (RunsShell(above) || Catches(pid, signal))) return true;
  }
  return false;
}

/// A server is a tree of processes, and the program may be only a start script that dies of the
/// signal which was meant for the server. A process gets the signal only once its parent is gone,
/// because a server that stops its own workers must be able to choose the order.
class ServerTree {
 public:
  explicit ServerTree(pid_t program) : program_(program) {}

  ServerEnd Await() {
    sigset_t awaited;
    sigemptyset(&awaited);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGCHLD}) {
      sigaddset(&awaited, signal);
    }
    sigprocmask(SIG_BLOCK, &awaited, nullptr);
    for (;;) {
      const int signal = sigtimedwait(&awaited, nullptr, stop_ != 0 ? &kLookAtTree : nullptr);
      const bool again = signal == stop_;
      if (again) Insist();
      if (!again && signal > 0 && signal != SIGCHLD) Begin(signal);
      Reap();
      if (status_ && (stop_ == 0 || !TellOrphans())) return {*status_, stop_ != 0};
    }
  }

 private:
  bool DiedOfStop(int status) const { return WIFSIGNALED(status) && WTERMSIG(status) == stop_; }

  void Reap() {
    int status = 0;
    for (pid_t pid = 0; (pid = waitpid(-1, &status, WNOHANG)) > 0;) {
      // The end of a script that died of the signal says nothing about the server.
      const bool behind_script = status_ && DiedOfStop(*status_) && told_.contains(pid);
      if (pid == program_ || behind_script) status_ = status;
    }
  }

  void Begin(int signal) {
    stop_ = signal;
    told_.clear();
    spared_.clear();
    for (const pid_t pid : AllProcesses()) {
      if (MayGetItFromAncestor(pid, signal)) spared_.insert(pid);
    }
    if (!status_) Tell(program_);
  }

  /// The script has not passed the signal on. A shell cannot, while it waits for a command.
  void Insist() {
    for (const pid_t pid : std::exchange(spared_, {})) {
      if (RunsShell(ParentOf(pid)) && !OnlyReadsPipe(pid, stop_)) Tell(pid);
    }
  }

  void Tell(pid_t pid) {
    if (!spared_.contains(pid) && told_.insert(pid).second) kill(pid, stop_);
  }

  /// Returns whether any is worth waiting for. A helper that ignores the signal is not.
  bool TellOrphans() {
    std::vector<pid_t> servers, readers;
    for (const pid_t pid : AllProcesses()) {
      if (ParentOf(pid) != 1) continue;
      if (!told_.contains(pid) && MaskHas(FolderInProc(pid), "SigIgn:", stop_)) continue;
      (OnlyReadsPipe(pid, stop_) ? readers : servers).push_back(pid);
    }
    // The readers get one look's time to empty their pipes.
    for (const pid_t pid : servers.empty() && only_readers_ ? readers : servers) Tell(pid);
    only_readers_ = servers.empty();
    return !servers.empty() || !readers.empty();
  }

  const pid_t program_;
  int stop_ = 0;               // the signal that has asked the program to end
  std::set<pid_t> told_;       // they have got it
  std::set<pid_t> spared_;     // they get it only when the controller insists
  std::optional<int> status_;  // once the program has ended
  bool only_readers_ = false;  // were left at the last look
};

/// Reaps every process, and passes on the signals that ask the program to end. If the program ends
/// after such a signal, the processes that it leaves get the signal too, and are waited for. If the
/// program has a handler, which may pass the signal on, they get it only once it comes a second
/// time. Each process gets it once. The caller must have the node's own /proc.
ServerEnd AwaitServer(pid_t program) { return ServerTree(program).Await(); }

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

/// A bug of a store can fill the machine's memory. The kernel must then end the store's server, and
/// not one of the user's programs.
void OfferToOomKiller() {
  const ScopedFd file(open("/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC));
  (void)!write(file.get(), "1000", 4);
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
/// so that no process has the id in an old pid file.
void SkipProcessIds(int earlier_starts) {
  constexpr int64_t kStep = 997, kIds = 30'011;  // primes; pid_max may be 32,768
  constexpr int kSmallStep = 40, kSmallSteps = 25;  // if each id costs a fork
  const std::string last = std::to_string(1 + earlier_starts * kStep % kIds);
  // The file belongs to the writer's pid namespace. Some kernels and containers do not offer it.
  const ScopedFd file(open("/proc/sys/kernel/ns_last_pid", O_WRONLY | O_CLOEXEC));
  if (write(file.get(), last.data(), last.size()) > 0) return;
  for (int i = 0; i < earlier_starts % kSmallSteps * kSmallStep; ++i) {
    const pid_t pid = fork();
    if (pid == 0) _exit(0);
    if (pid > 0) waitpid(pid, nullptr, 0);
  }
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

bool HasLivingOrphans() {
  pid_t ended = 1;
  while (ended > 0) ended = waitpid(-1, nullptr, WNOHANG);
  return ended == 0;
}

/// The main function of the node's pid 1. `in_session`: the launcher has made the node's session.
[[noreturn]] void RunInit(char** argv, int report, bool in_session) {
  const bool not_root = strcmp(argv[4], "user") == 0;
  const char* hostname = argv[5];
  const char* directory = argv[6];
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  in_session ? setpgid(0, 0) : setsid();
  Require(mount("none", "/", nullptr, MS_REC | MS_PRIVATE, nullptr), report,
          "making mounts private");
  Require(mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr), report,
          "mounting /proc");
  // Each node gets its own /dev/shm, so leftovers of a killed program cannot reach other nodes and
  // vanish with the node.
  MountOwn("/dev/shm", report);
  MountOwnRun(report);
  if (const char* kept = getenv(kKeptInTmp)) {
    Require(MountPrivateTmp(kept), report, "mounting a private /tmp");
    unsetenv(kKeptInTmp);
  }
  Require(sethostname(hostname, strlen(hostname)), report,
          "sethostname (in a container: --security-opt seccomp=unconfined)");
  Require(chdir(directory), report, directory);
  PrepareCrashFiles();
  if (const char* starts = getenv(kEarlierStarts)) SkipProcessIds(atoi(starts));
  unsetenv(kEarlierStarts);
  const pid_t program = StartProgram(argv + 9, not_root, report);
  Report(report, "started");
  const ServerEnd end = AwaitServer(program);
  if (end.status == 0 && !end.stopped && HasLivingOrphans()) Report(report, "daemonized");
  Report(report, "status " + std::to_string(end.status));
  _exit(0);
}

}  // namespace

bool IsNodeInit(int argc, char** argv) {
  return (argc > 9 && strcmp(argv[1], kNodeInitCommand) == 0) || IsClockReader(argc, argv);
}

int NodeInitMain(int argc, char** argv) {
  if (IsClockReader(argc, argv)) return ClockReaderMain(argv);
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
