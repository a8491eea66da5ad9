// Loading a program and its libraries takes longer than most checks do. So the program is loaded
// once, waits before its first instruction, and forks a copy for each state, as fuzzers do.
#pragma once

#include <csignal>
#include <filesystem>
#include <memory>

#include "harness/base/scoped_fd.h"
#include "harness/controller/directory/quick_command.h"

namespace cleave {

class ForkServer {
 public:
  /// Null unless the command's program has glibc 2.34 or later as a shared library. Even then it
  /// may be null, and the program may have run. `library` is a file to write. All copies get these
  /// descriptors.
  static std::unique_ptr<ForkServer> For(const QuickCommand& command,
                                         const std::filesystem::path& library, int in, int out);
  ~ForkServer();

  /// The copy leads a group. Its number stays its own until the next call. Throws
  /// std::runtime_error, as Wait does.
  pid_t Fork();
  /// Until the copy has ended.
  siginfo_t Wait();

 private:
  ForkServer(pid_t server, ScopedFd socket) : server_(server), socket_(std::move(socket)) {}

  template <class Message>
  Message Receive();

  const pid_t server_;
  const ScopedFd socket_;
};

}  // namespace cleave
