// A child process of the controller: a user's client, or a command that runs once. Invariant: when
// the object is destroyed, the process and its whole group have been killed and waited for.
#pragma once

#include <sys/types.h>

#include <filesystem>
#include <map>
#include <string>
#include <vector>

#include "harness/base/scoped_fd.h"

namespace cleave {

/// The program's path by the user's PATH; "" if there is none. A path is returned as it is.
std::string FindUserProgram(const std::string& name);

struct ChildOptions {
  std::vector<std::string> argv;                   // argv[0] is a path
  std::map<std::string, std::string> environment;  // the complete environment
  std::filesystem::path directory;
  /// The process gets these descriptors as its standard streams, and no others. The caller keeps
  /// owning them.
  int in, out, error;
  /// Otherwise it only leads a group. Linux makes a scheduling group for each session, which costs
  /// time, and waits long for its first turn on a busy machine.
  bool session = true;
};

struct ProcessEnding {
  int code = -1;   // -1: it did not exit by itself
  int signal = 0;  // that ended it
};

class ChildProcess {
 public:
  /// Throws std::system_error with the program's name when it cannot be executed.
  explicit ChildProcess(const ChildOptions& options);
  ~ChildProcess();
  ChildProcess(const ChildProcess&) = delete;
  ChildProcess& operator=(const ChildProcess&) = delete;

  pid_t pid() const { return pid_; }
  /// Asks the kernel whether the process still runs. Does not reap it.
  bool Running() const;
  /// Kills what is left of the process, waits for it, and returns how it ended, such as "exited
  /// with 1" or "killed by signal 9". Later calls return the same text.
  const std::string& End();
  /// Whether the process exited by itself with 0. Call End first.
  bool succeeded() const { return ending_.code == 0; }
  /// -1 if a signal killed the process. Call End first.
  int exit_code() const { return ending_.code; }
  ProcessEnding ending() const { return ending_; }

 private:
  pid_t pid_;
  std::string words_;  // "": not waited for yet
  ProcessEnding ending_;
};

/// A child whose standard input and output are pipes, whatever the options say of these two.
class PipedProcess : public ChildProcess {
 public:
  explicit PipedProcess(ChildOptions options) : PipedProcess(std::move(options), {}, {}) {}

  ScopedFd to, from;  // our ends, which the owner may take

 private:
  struct Pipe {
    Pipe();
    ScopedFd read, write;
  };
  PipedProcess(ChildOptions options, Pipe input, Pipe output);
};

}  // namespace cleave
