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
#include <vector>

#include "harness/cluster/processes/namespace_processes.h"

namespace cleave {
namespace {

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

/// While a handler runs, its thread blocks that signal. Other threads block all signals or none of
/// these. A further signal could crash a handler that has begun to take the process apart.
bool RunsAbortHandler(pid_t pid) {
  std::error_code gone;
  std::filesystem::directory_iterator task(FolderInProc(pid) / "task", gone);
  for (; !gone && task != std::filesystem::directory_iterator(); task.increment(gone)) {
    const auto blocks = [&task](int signal) { return MaskHas(task->path(), "SigBlk:", signal); };
    if (blocks(SIGABRT) && !blocks(SIGTERM) && !blocks(SIGINT)) return true;
  }
  return false;
}

bool RunsShell(pid_t pid) {
  std::error_code gone;
  const std::string name = read_symlink(FolderInProc(pid) / "exe", gone).filename();
  return name == "sh" || name == "dash" || name == "bash" || name == "zsh" || name == "busybox";
}

/// As `tee` does in `server | tee log`. It must outlive the server, and ends with its input.
bool OnlyReadsPipe(pid_t pid, int signal) {
  std::error_code gone;
  return is_fifo(FolderInProc(pid) / "fd/0", gone) && !RunsShell(pid) &&
         !MaskHas(FolderInProc(pid), "SigCgt:", signal) &&
         !MaskHas(FolderInProc(pid), "SigBlk:", signal);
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
    sigprocmask(SIG_BLOCK, &awaited, nullptr);
    for (;;) {
      const int signal = sigtimedwait(&awaited, nullptr, stop_ != 0 ? &kLookAtTree : nullptr);
      if (signal > 0 && signal != SIGCHLD) {
        stop_ = signal;
        told_.clear();
      }
      Reap();
      if (status_ && (stop_ == 0 || !TellOrphans())) return {*status_, stop_ != 0};
      if (!status_ && stop_ != 0) Tell(program_);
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

  void Tell(pid_t pid) {
    if (told_.contains(pid) || RunsAbortHandler(pid)) return;
    told_.insert(pid);
    // A shell leaves these two to its command, to which a terminal sends them as well.
    if ((stop_ == SIGINT || stop_ == SIGQUIT) && RunsShell(pid)) {
      for (const pid_t child : AllProcesses()) {
        const std::optional<ProcessStat> stat = StatOf(child);
        if (stat && stat->parent == pid && !OnlyReadsPipe(child, stop_)) Tell(child);
      }
    }
    kill(pid, stop_);
  }

  /// Returns whether any is worth waiting for. A helper that ignores the signal is not.
  bool TellOrphans() {
    std::vector<pid_t> servers, readers;
    for (const pid_t pid : AllProcesses()) {
      const std::optional<ProcessStat> stat = StatOf(pid);
      if (!stat || stat->parent != 1) continue;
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
  std::optional<int> status_;  // once the program has ended
  bool only_readers_ = false;  // were left at the last look
};

}  // namespace

ServerEnd AwaitServer(pid_t program) { return ServerTree(program).Await(); }

}  // namespace cleave
