// One run of a node's program: the launcher process, its reports, and its end.
#pragma once

#include <boost/process/v2/process.hpp>
#include <chrono>
#include <functional>
#include <memory>
#include <string>

#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"
#include "harness/run/nodes/server_exit.h"

namespace cleave {

/// Used by one thread. Shared by the node and by the handlers that wait for it.
class NodeRun : public std::enable_shared_from_this<NodeRun> {
 public:
  using Process = boost::process::v2::basic_process<asio::any_io_executor>;

  /// `report` is the reading end of the launcher's pipe.
  NodeRun(asio::io_context& io, Process launcher, ScopedFd report);

  /// Begins to wait for the end. Call it once, right after construction.
  void Watch();
  /// Waits until the program was executed. Throws std::system_error with what failed, or
  /// std::runtime_error after `limit`.
  asio::awaitable<void> Executed(std::chrono::milliseconds limit);
  /// Waits for the end, but no longer than `limit`. Returns whether the program has ended.
  asio::awaitable<bool> Ended(std::chrono::milliseconds limit);
  /// Kills everything and waits for it without the event loop.
  void KillBlocking();

  /// Asks the kernel, not the event loop. So it is false as soon as the launcher has ended.
  bool Running() const;
  pid_t init() const {
    return init_;
  }  // the node's pid 1; 0 until reported, stale when not Running
  /// Sends a signal to the node's pid 1. No effect when it is gone.
  void Signal(int signal);
  ServerExit Exit() const;
  std::string ExitDescription() const;
  /// The event loop calls `ended` at the end, before it wakes those that wait. May be empty.
  void OnEnd(std::function<void()> ended) { on_end_ = std::move(ended); }
  /// What failed before the program was executed: "cannot execute /usr/bin/x".
  const std::string& ErrorText() const { return error_text_; }

 private:
  void Reap();  // blocks until the launcher has ended
  void ReadReport();
  void TakeLine(const std::string& line);

  std::function<void()> on_end_;
  Process launcher_;
  asio::posix::stream_descriptor report_;
  asio::posix::stream_descriptor end_;  // a pidfd of the launcher
  asio::steady_timer ended_timer_;      // cancelled at the end, which wakes all waiters
  std::string unread_;                  // the beginning of an incomplete line
  pid_t init_ = 0;
  bool executed_ = false;
  bool daemonized_ = false;
  bool reaped_ = false;
  int error_ = 0;
  std::string error_text_;
  int status_ = -1;  // the program's wait status; -1: unknown, it was killed with its node
};

}  // namespace cleave
