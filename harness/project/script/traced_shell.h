// Runs lines in bash, and follows all their processes by ptrace(2). /proc alone would miss short
// commands, and the words of a server that renames itself.
//
// Invariant: the processes have their own pid namespace. So a script's `pkill` reaches only them,
// and none outlives this object.
#pragma once

#include <signal.h>

#include "harness/base/format.h"
#include "harness/base/scoped_fd.h"
#include "harness/project/script/seen_program.h"

namespace cleave {

class TracedShell {
 public:
  struct Place {
    int mounts, network, output;  // descriptors, which the caller keeps
    std::filesystem::path folder;
    VariableValues variables;  // beyond those of this process
  };

  /// The calling thread must have no other children. Throws std::system_error.
  TracedShell(const std::vector<std::string>& lines, const Place& place, SeenStart* seen);
  ~TracedShell();
  TracedShell(const TracedShell&) = delete;
  TracedShell& operator=(const TracedShell&) = delete;

  void StartNextLine();
  /// The processes make progress only during this call.
  void Follow(std::chrono::milliseconds time);
  /// From now on, only servers go on, so that no script cleans up when they end.
  void HoldAllButServers() { holds_ = true; }

  /// The program of each thread that lives.
  const std::map<pid_t, int>& threads() const { return threads_; }
  /// The folder in /proc that shows the files and the network of the processes.
  std::string Proc() const { return Format("/proc/{}", first_); }

 private:
  void Handle(pid_t pid, int status);
  void NoteProgram(pid_t pid);
  void NoteCall(pid_t pid);
  void NoteFile(int program, const std::filesystem::path& path, bool writes);
  void NoteEdit(int program, const std::filesystem::path& named, bool makes_folder);

  SeenStart& seen_;
  std::vector<SeenProgram>& programs_;
  pid_t first_ = -1;
  ScopedFd next_line_;
  sigset_t old_mask_ = {};
  size_t lines_ = 0;
  std::map<pid_t, int> threads_;
  std::map<pid_t, int> executed_;      // the program of each process that has executed one
  std::set<pid_t> early_;              // these have stopped before their parent told of them
  std::map<pid_t, uint64_t> reading_;  // the buffer of each read of the standard input
  std::map<std::filesystem::path, int> writers_;
  std::map<std::filesystem::path, int> editors_;  // the latest of each path
  timespec began_ = {};
  int64_t room_ = int64_t{1} << 30;  // for the contents of edits
  bool holds_ = false;
};

}  // namespace cleave
