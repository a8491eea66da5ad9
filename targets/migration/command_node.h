// A node that runs the commands of a migration, one at a time. While there is none it runs a
// program that does nothing, so that faults always have something to strike.
#pragma once

#include <functional>
#include <string>

#include "harness/run/cluster.h"

namespace cleave {

class CommandNode {
 public:
  /// Makes the program for the next start of a command: the first one, or one after a kill.
  using NextProgram = std::function<Program()>;

  explicit CommandNode(Node& node) : node_(node) {}
  Node& node() const { return node_; }

  /// Starts what should run, unless something runs: after the first start, and after a kill.
  asio::awaitable<void> Start();

  /// Runs a command until it ends by itself, and returns how. If the node is
  /// killed meanwhile, waits until somebody starts it again. Calls `look` every few milliseconds.
  asio::awaitable<ServerExit> Run(NextProgram next, std::function<asio::awaitable<void>()> look);

  /// Names a command that runs until EndService. The next Start begins with it.
  void WillServe(NextProgram next) { next_ = std::move(next); }
  /// Starts such a command now.
  asio::awaitable<void> Serve(NextProgram next) { return Replace(std::move(next)); }
  /// Starts a service again after a moment if it ended by itself. Returns after EndService.
  asio::awaitable<void> Supervise();
  /// Asks the service to end, and kills it if it does not.
  asio::awaitable<void> EndService();

 private:
  asio::awaitable<void> Replace(NextProgram next);

  Node& node_;
  NextProgram next_;  // empty: nothing to do
};

/// Whether a node was killed, and will be started again by whoever did that.
bool WasKilled(const Node& node);

}  // namespace cleave
