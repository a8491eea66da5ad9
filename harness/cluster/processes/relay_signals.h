// Waits for one child and passes on the signals that ask it to end. The outer process of a test,
// the first process of its pid namespace and the first process of every node do only this.
#pragma once

#include <signal.h>
#include <sys/types.h>

namespace cleave {

/// Blocks INT, TERM, HUP, QUIT and CHLD for RelaySignals. Call it before the child is made, so that
/// none is lost, and restore `mask()` in the child.
class BlockedSignals {
 public:
  BlockedSignals();
  ~BlockedSignals();
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;
  const sigset_t& mask() const { return old_; }

 private:
  sigset_t old_;
};

/// Waits for the child and returns its wait status. If the calling process is pid 1, it also reaps
/// every orphan.
int RelaySignals(pid_t child);

/// The last INT or TERM that RelaySignals has passed on in this process; 0: none.
int RelayedInterrupt();

}  // namespace cleave
