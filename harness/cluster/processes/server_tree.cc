// See server_tree.h. A process gets the signal only once its parent is gone, because a server that
// stops its own workers must be able to choose the order.
#include "harness/cluster/processes/server_tree.h"

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "harness/base/format.h"
#include "harness/cluster/processes/namespace_processes.h"

namespace cleave {
namespace {

constexpr timespec kLookAtTree = {0, 20'000'000};

std::filesystem::path FolderInProc(pid_t pid) { return Format("/proc/{}", pid); }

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

class ServerTree {
 public:
  explicit ServerTree(pid_t program) : program_(program) {}

  ServerEnd Await() {
    sigset_t awaited;
    sigemptyset(&awaited);
    for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT, SIGUSR1, SIGUSR2, SIGCHLD}) {
      sigaddset(&awaited, signal);
    }
    sigaddset(&awaited, kStopOverdue);
    sigprocmask(SIG_BLOCK, &awaited, nullptr);
    for (;;) {
      const int signal = sigtimedwait(&awaited, nullptr, stop_ != 0 ? &kLookAtTree : nullptr);
      if (signal > 0 && signal != SIGCHLD && signal != kStopOverdue && signal != stop_) {
        Begin(signal);
      }
      Reap();
      if (status_ && (stop_ == 0 || !TellOrphans())) return {*status_, stop_ != 0};
      if (signal != kStopOverdue || stop_ == 0 || std::exchange(overdue_, true)) continue;
      if (!Insist()) return {SIGKILL, true};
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
    overdue_ = false;
    told_.clear();
    spared_.clear();
    for (const pid_t pid : AllProcesses()) {
      if (MayGetItFromAncestor(pid, signal)) spared_.insert(pid);
    }
    if (!status_) Tell(program_);
  }

  /// The script may not have passed the signal on. A shell cannot, while it waits for a command.
  /// Returns whether any process has got the signal now.
  bool Insist() {
    const size_t before = told_.size();
    spared_.clear();
    for (const pid_t pid : AllProcesses()) {
      if (RunsShell(ParentOf(pid)) && !OnlyReadsPipe(pid, stop_)) Tell(pid);
    }
    if (status_) TellOrphans();
    return told_.size() > before;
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
  std::set<pid_t> spared_;     // they get it only at kStopOverdue
  std::optional<int> status_;  // once the program has ended
  bool overdue_ = false;       // kStopOverdue has come
  bool only_readers_ = false;  // were left at the last look
};

}  // namespace

ServerEnd AwaitServer(pid_t program) { return ServerTree(program).Await(); }

}  // namespace cleave
