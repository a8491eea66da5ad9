// See program_output.h.
#include "harness/base/program_output.h"

#include <poll.h>
#include <unistd.h>

#include <array>
#include <cerrno>

namespace cleave {

std::string OutputOfProgram(ChildOptions options,
                            std::optional<std::chrono::milliseconds> patience) {
  const PipedProcess program(std::move(options));
  std::string output;
  std::array<char, 4096> block = {};
  while (true) {
    pollfd more = {program.from.get(), POLLIN, 0};
    const int ready = poll(&more, 1, patience ? static_cast<int>(patience->count()) : -1);
    if (ready < 0 && errno == EINTR) continue;
    const ssize_t size = ready > 0 ? read(more.fd, block.data(), block.size()) : 0;
    if (size <= 0) return output;
    output.append(block.data(), size);
  }
}

}  // namespace cleave
