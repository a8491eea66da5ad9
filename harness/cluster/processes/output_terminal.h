// A pseudo-terminal for the output of a node's programs. Python, Ruby and C write each line at once
// to a terminal, but would keep lines for a file in a buffer, where a kill loses them.
#pragma once

#include <filesystem>
#include <memory>

#include "harness/base/scoped_fd.h"
#include "harness/run/asio.h"

namespace cleave {

class OutputTerminal : public std::enable_shared_from_this<OutputTerminal> {
 public:
  /// Copies all output to the end of `log`, until it is destroyed.
  static std::shared_ptr<OutputTerminal> Open(asio::io_context& io, ScopedFd log);
  OutputTerminal(asio::io_context& io, ScopedFd log);

  /// The descriptor to which programs write. It serves any number of them.
  int output() const { return programs_end_.get(); }
  /// Copies what has been written so far.
  void Flush();

 private:
  void Await();

  ScopedFd log_, programs_end_;
  asio::posix::stream_descriptor own_end_;
};

}  // namespace cleave
