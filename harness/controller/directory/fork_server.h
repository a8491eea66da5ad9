// Loading a program and its libraries takes longer than most checks do. So the program is loaded
// once, waits before its first instruction, and forks a copy for each state, as fuzzers do.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/base/child_process.h"

namespace cleave {

class ForkServer {
 public:
  /// Null unless `line` is only the path of a program with plain words, and that program has glibc
  /// 2.34 or later as a shared library. Even then it may be null, and the program may have run.
  /// `shell` would run the line. `library` is a file to write.
  static std::unique_ptr<ForkServer> For(const std::string& line, ChildOptions shell,
                                         const std::filesystem::path& library);

  ForkServer(const ChildOptions& options, ScopedFd socket)
      : server_(options), socket_(std::move(socket)) {}

  /// The copy leads a group. Its number stays its own until the next call. Throws
  /// std::runtime_error, as End does.
  pid_t Fork();
  /// Kills what is left of the copy and of its group.
  ProcessEnding End(pid_t copy);

 private:
  template <class Message>
  Message Receive();

  const ChildProcess server_;
  const ScopedFd socket_;
};

}  // namespace cleave
