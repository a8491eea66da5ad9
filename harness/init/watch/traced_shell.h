// Runs lines in bash, and follows all their processes by ptrace(2). /proc alone would miss short
// commands, and the words of a server that renames itself.
//
// Invariant: the processes have their own pid namespace. So a script's `pkill` reaches only them,
// and none outlives this object.
#pragma once

#include <signal.h>

#include "harness/base/scoped_fd.h"
#include "harness/init/watch/seen_program.h"

namespace cleave {

class TracedShell {
 public:
  struct Place {
    int mounts, network, output;  // descriptors, which the caller keeps
    std::filesystem::path folder;
  };

  /// The calling thread must have no other children. Throws std::system_error.
  TracedShell(const std::vector<std::string>& lines, const Place& place,
              std::vector<SeenProgram>* programs);
  ~TracedShell();
  TracedShell(const TracedShell&) = delete;
  TracedShell& operator=(const TracedShell&) = delete;

  void StartNextLine();
  /// The processes make progress only during this call.
  void Follow(std::chrono::milliseconds time);

  /// The program of each thread that lives.
  const std::map<pid_t, int>& threads() const { return threads_; }
  /// The folder in /proc that shows the files and the network of the processes.
  std::string Proc() const { return "/proc/" + std::to_string(first_); }

 private:
  void Handle(pid_t pid, int status);
  void NoteProgram(pid_t pid);
  void NoteCall(pid_t pid);
  void NoteFile(int program, const std::filesystem::path& path, bool writes);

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
};

}  // namespace cleave
