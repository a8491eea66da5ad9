// A user's command with all of its descendants, also those that turn into daemons. A keeper process
// stands between Cleave and the command. It adopts the orphans, and kills them all when the command
// ends or when Cleave does, even by SIGKILL.
#pragma once

#include <optional>

#include "harness/base/child_process.h"

namespace cleave {

class KeptProcess {
 public:
  struct Ending : ProcessEnding {
    int left = 0;  // processes that outlived it, and were killed
  };

  /// A program that cannot be executed ends with 127, as in a shell.
  explicit KeptProcess(const ChildOptions& options);
  ~KeptProcess() { Kill(); }
  KeptProcess(const KeptProcess&) = delete;
  KeptProcess& operator=(const KeptProcess&) = delete;

  /// It becomes readable when the command and all of its descendants are gone.
  int fd() const { return line_.get(); }
  /// All processes of the command descend from this one.
  pid_t keeper() const { return keeper_; }
  bool Running() const;
  /// Sends SIGTERM to the command's process group.
  void Terminate() const;
  /// Kills what is left, and waits for it. Later calls return the same.
  Ending Kill();

 private:
  ScopedFd line_;  // to the keeper
  pid_t keeper_;
  std::optional<Ending> ending_;
};

}  // namespace cleave
