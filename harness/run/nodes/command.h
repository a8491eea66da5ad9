// Runs a command once on this machine, for example to ask whether a node is ready.
#pragma once

#include <chrono>
#include <string>

#include "harness/base/child_process.h"
#include "harness/run/asio.h"

namespace cleave {

inline constexpr size_t kUsualOutput = 64 << 10;

struct CommandResult {
  bool succeeded = false;  // it exited with 0 in time
  std::string ending;      // such as "exited with 1" or "did not end within 1000 ms"
  std::string output;      // the first `most_output` bytes of its standard output and error
  bool late = false;       // it was killed at the limit
  int exit_code = -1;      // -1: it did not exit by itself
};

/// Returns when the process has ended, or after `limit`.
asio::awaitable<void> AwaitExit(const ChildProcess& process, std::chrono::milliseconds limit);

/// Runs the command with an empty standard input, and kills it when it takes longer than `limit`.
/// The streams in `options` are ignored. Throws std::system_error when the command cannot be
/// executed. Cancelling the coroutine also kills the command.
asio::awaitable<CommandResult> RunCommand(ChildOptions options, std::chrono::milliseconds limit,
                                          size_t most_output = kUsualOutput);

}  // namespace cleave
