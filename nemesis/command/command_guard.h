// Runs the commands of the fault `command` in a process of its own. Invariant: after each inject
// that process runs heal, also if all other processes of Cleave are killed.
#pragma once

#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"
#include "nemesis/command/guard_process.h"

namespace cleave {

class CommandGuard {
 public:
  /// Forks. Call it outside the private namespaces, whose processes all die with the controller.
  /// Commands get the caller's environment and working directory.
  explicit CommandGuard(const FaultCommands& commands);
  /// Waits until what is left has been healed.
  ~CommandGuard();

  /// Runs one command, and returns the answer that AskGuard describes. A child of the owner may
  /// call it, too.
  asio::awaitable<Json> Run(const char* step, Json environment);
  std::chrono::milliseconds limit() const { return limit_; }

 private:
  const std::chrono::milliseconds limit_;
  ScopedFd socket_;
  pid_t guard_ = 0;
  int64_t asked_ = 0;
};

}  // namespace cleave
