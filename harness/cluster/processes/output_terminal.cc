// See output_terminal.h.
#include "harness/cluster/processes/output_terminal.h"

#include <fcntl.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include <array>

namespace cleave {

std::shared_ptr<OutputTerminal> OutputTerminal::Open(asio::io_context& io, ScopedFd log) {
  const auto terminal = std::make_shared<OutputTerminal>(io, std::move(log));
  terminal->Await();
  return terminal;
}

OutputTerminal::OutputTerminal(asio::io_context& io, ScopedFd log)
    : log_(std::move(log)),
      own_end_(io, Checked(posix_openpt(O_RDWR | O_NOCTTY | O_CLOEXEC | O_NONBLOCK),
                           "opening a terminal for a node's output")) {
  const int own = own_end_.native_handle();
  Checked(unlockpt(own), "unlockpt");
  programs_end_ = ScopedFd(Checked(ioctl(own, TIOCGPTPEER, O_RDWR | O_NOCTTY | O_CLOEXEC), "ptmx"));
  termios mode = {};
  Checked(tcgetattr(output(), &mode), "tcgetattr");
  cfmakeraw(&mode);  // The log gets the bytes as they were written.
  Checked(tcsetattr(output(), TCSANOW, &mode), "tcsetattr");
}

void OutputTerminal::Flush() {
  // The kernel holds less than this, and a program that never rests must not stall the run.
  constexpr int kMostReads = 256;
  std::array<char, 4096> bytes = {};
  for (int i = 0; i < kMostReads; ++i) {
    const ssize_t size = read(own_end_.native_handle(), bytes.data(), bytes.size());
    if (size <= 0) return;
    if (write(log_.get(), bytes.data(), size) != size) ThrowErrno("writing the log of a node");
  }
}

void OutputTerminal::Await() {
  own_end_.async_wait(asio::posix::stream_descriptor::wait_read,
                      [weak = weak_from_this()](const boost::system::error_code& error) {
                        const auto self = weak.lock();
                        if (error || !self) return;
                        self->Flush();
                        self->Await();
                      });
}

}  // namespace cleave
